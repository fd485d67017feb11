import { createLog, shortId, type Timer, toError, waitFor } from '@mosaik/primitives';
import type { MemberContext } from './context.ts';

const log = createLog('groups:member');

/** Time without a finished write after which a disk counts as stalled, in ms. */
export const DISK_STALL_MS = 5_000;

/**
 * Closes the log of a member that leaves. If its disk has stalled, the log closes in the background, so that the process can end. Nothing
 * that the member has acknowledged depends on the pending writes.
 */
export function closeUnlessStalled({ incarnation, runtime, options, id }: MemberContext): Promise<void> {
  return waitFor<void>('closing the log', undefined, (resolve, reject) => {
    let timer: Timer | undefined;
    const check = (): void => {
      const stalledForMs = incarnation?.works?.replica.diskStalledForMs ?? 0;
      if (stalledForMs === 0) return;
      if (stalledForMs < DISK_STALL_MS) {
        timer = runtime.setTimer(Math.ceil(DISK_STALL_MS - stalledForMs), check);
        return;
      }
      log.alert(
        '%s closes although its disk does not respond. The log stays in use until it does: %s',
        shortId(id),
        options.storage.description,
      );
      resolve();
    };
    Promise.resolve(incarnation?.close()).then(resolve, (thrown) => reject(toError(thrown)));
    check();
    return () => timer?.cancel();
  });
}
