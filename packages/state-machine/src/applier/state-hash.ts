import { PACED, type Runtime, yieldNow } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import { hashChunk, manifestOf } from '@mosaik/raft-log/manifest';

/** Returns the root hash of a snapshot with these chunks. If `runtime` is given, other events can run between chunks. */
export async function hashOf(
  chunks: AsyncIterable<Uint8Array>,
  runtime: Runtime | undefined,
): Promise<Uint8Array> {
  const hashes: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    hashes.push(hashChunk(chunk));
    bytes += chunk.length;
    if (runtime !== undefined) await yieldNow(runtime, PACED);
  }
  return manifestOf(bytes, hashes).root;
}

interface HashesOptions {
  /** Interval of the indices at which the state is hashed. */
  readonly every: number;
  /** Captures the state at the time of the call and hashes it. */
  readonly hash: () => Promise<Uint8Array>;
  readonly hashed: (index: LogIndex, hash: Uint8Array) => void;
  readonly failed: (index: LogIndex, thrown: unknown) => void;
}

/** Maximum number of hashes that are computed concurrently. Each may hold a copy of the state. */
const UNDER_WAY_MAX = 2;

/** Hashes the state at agreed indices. Skips an index while too many earlier hashes are still being computed. */
export class AgreedHashes {
  readonly #options: HashesOptions;
  #underWay = 0;

  constructor(options: HashesOptions) {
    this.#options = options;
  }

  applied(index: LogIndex): void {
    if (this.#underWay === UNDER_WAY_MAX || index % this.#options.every !== 0) return;
    this.#underWay++;
    const { hash, hashed, failed } = this.#options;
    const over = (): void => {
      this.#underWay--;
    };
    hash().then(
      (bytes) => {
        over();
        hashed(index, bytes);
      },
      (thrown) => {
        over();
        failed(index, thrown);
      },
    );
  }
}
