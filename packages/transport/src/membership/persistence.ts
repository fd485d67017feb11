import { createLog, decodeCbor, encodeCbor, type Scope, type Timer, toError } from '@mosaik/primitives';
import type { Membership } from './membership.ts';
import type { Revocation } from './revocation.ts';
import { AUTHORITIES_MAX, REVOCATIONS_MAX } from './revocations.ts';

/** Interval at which a failed write is repeated. */
const RETRY_EVERY_MS = 5_000;

const log = createLog('membership');

/** Storage for one small file that survives restarts. */
export interface RevocationFile {
  /** Reads the content. Resolves with undefined when the file does not exist. */
  read(): Promise<Uint8Array | undefined>;
  /** Replaces the content atomically: after a crash the file has the old or the new content. */
  write(content: Uint8Array): Promise<void>;
}

/**
 * Stores the revocations of a node in a file, so that they survive a restart of the whole network. The returned promise resolves when the
 * existing file has been loaded. New revocations are saved until `scope` closes. Read and write errors are logged, and an unreadable file is
 * never overwritten.
 */
export async function persistRevocations(
  membership: Membership,
  { file, scope }: { readonly file: RevocationFile; readonly scope: Scope },
): Promise<void> {
  try {
    const content = await file.read();
    if (content !== undefined) await Array.fromAsync(membership.revokeAll(decode(content), scope));
  } catch (thrown) {
    log.alert(
      'the saved revocations cannot be read, and new ones are not saved: %s',
      toError(thrown).message,
    );
    return;
  }
  if (scope.isClosing) return;
  let retry: Timer | undefined;
  const save = (): void => {
    if (!scope.isClosing) scope.spawn('saving revocations', () => saver.save());
  };
  const saver = new Saver(membership, file, () => {
    retry?.cancel();
    if (!scope.isClosing) retry = scope.after(RETRY_EVERY_MS, save);
  });
  scope.onClose(membership.revocations.subscribe(save));
  // Writes once at the start, so that a file that cannot be written is reported early.
  save();
}

/** Writes the revocations whenever the file does not have the current ones. */
class Saver {
  readonly #membership: Membership;
  readonly #file: RevocationFile;
  readonly #retryLater: () => void;
  #saved: readonly Revocation[] | undefined;
  #isSaving = false;
  #isFailing = false;

  constructor(membership: Membership, file: RevocationFile, retryLater: () => void) {
    this.#retryLater = retryLater;
    this.#membership = membership;
    this.#file = file;
  }

  async save(): Promise<void> {
    if (this.#isSaving) return;
    this.#isSaving = true;
    try {
      for (let all = this.#unsaved; all !== undefined; all = this.#unsaved) {
        await this.#file.write(encode(all));
        this.#saved = all;
      }
      if (this.#isFailing) log.alert('revocations are saved again');
      this.#isFailing = false;
    } catch (thrown) {
      this.#onFailed(toError(thrown));
    } finally {
      this.#isSaving = false;
    }
  }

  get #unsaved(): readonly Revocation[] | undefined {
    const { value } = this.#membership.revocations;
    return value === this.#saved ? undefined : value;
  }

  #onFailed(error: Error): void {
    if (!this.#isFailing)
      log.alert(
        'revocations cannot be saved, and would be forgotten if all nodes restarted now: %s. Trying again every %d s',
        error.message,
        RETRY_EVERY_MS / 1_000,
      );
    this.#isFailing = true;
    this.#retryLater();
  }
}

function encode(revocations: readonly Revocation[]): Uint8Array {
  return encodeCbor(revocations.map(({ bytes }) => bytes));
}

function decode(content: Uint8Array): readonly Uint8Array[] {
  const items = decodeCbor(content, { maxDepth: 2, maxItems: AUTHORITIES_MAX * REVOCATIONS_MAX + 1 });
  if (Array.isArray(items) && items.every((item) => item instanceof Uint8Array)) return items;
  throw new Error('the content is damaged');
}
