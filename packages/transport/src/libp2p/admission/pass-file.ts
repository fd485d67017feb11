import { createLog, InvalidArgumentError, type Scope, toError } from '@mosaik/primitives';
import { absolutePath, HAS_FILES, readText } from '#platform/files';
import type { Membership } from '../../membership/membership.ts';
import { isPass } from '../../membership/pass.ts';

/** Interval at which the file is read again. It is short compared with the days between a pass's renewal and its expiry. */
const READ_EVERY_MS = 2_000;

const log = createLog('membership');

/** The file that contains the pass of this node. */
export interface PassFile {
  /** Renews the node's pass whenever the file changes, until `scope` closes. */
  watch(scope: Scope, membership: Membership): void;
}

/**
 * Sets the pass of the node from text, or from the path of a file.
 *
 * @throws {InvalidArgumentError} when the pass is not valid for this node, or the file cannot be read.
 */
export async function usePass(membership: Membership, given: string): Promise<PassFile | undefined> {
  if (isPass(given)) {
    await membership.renew(given);
    return undefined;
  }
  const path = absolutePath(given);
  const text = await readText(given).catch(({ message }: Error) => {
    // Without `cause`, which repeats the whole text. It may be a secret.
    throw new InvalidArgumentError('pass', 'must be a pass or the path of a file with one', message);
  });
  // A browser has failed above. This lets bundlers leave out the rest.
  if (!HAS_FILES) return undefined;
  if (text.trim() === '')
    throw new InvalidArgumentError(
      'pass',
      'must be a pass or the path of a file with one',
      `${given}, which is empty`,
      {
        remedy: 'If the command that wrote the file has failed, run it again',
      },
    );
  await membership.renew(text);
  return { watch: (scope, target) => watchFile(path, text, { scope, membership: target }) };
}

/** Polls the file. File watchers would lose it when it is replaced, as mounted volumes do. */
function watchFile(
  path: string,
  known: string,
  { scope, membership }: { readonly scope: Scope; readonly membership: Membership },
): void {
  let last = known;
  const readAgain = async (): Promise<void> => {
    const text = await readText(path).catch(() => last);
    if (text === last) return;
    last = text;
    await membership.renew(text);
    log('the pass in %s has been renewed', path);
  };
  const keepOld = (thrown: unknown): void =>
    log.alert('the node keeps its old pass, because of %s: %s', path, toError(thrown).message);
  scope.every(READ_EVERY_MS, () => void readAgain().catch(keepOld));
}
