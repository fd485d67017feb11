import { createLog, type Timer, toError, waitFor } from '@mosaik/primitives';
import type { MemberContext } from '../context.ts';
import type { LogReplacement } from './log-replacement.ts';

const log = createLog('groups:member');

/** Time without a finished write after which a disk counts as stalled, in ms. */
export const DISK_STALL_MS = 5_000;
/** Interval at which a member that closes its log checks the disk, in ms. */
const CHECK_MS = 250;
/** Maximum number of these checks. They limit the wait for work other than the writes of entries, such as a snapshot. */
const CHECKS_MAX = 120;

/** Updates `isDiskStalled` of a member. Returns whether it has changed, which the leader has to know. */
export function reviewDisk(member: MemberContext): boolean {
  const wasStalled = member.isDiskStalled;
  member.isDiskStalled = (member.works?.replica.diskStalledForMs ?? 0) >= DISK_STALL_MS;
  return member.isDiskStalled !== wasStalled;
}

/**
 * Closes the log of a member that leaves, after a running replacement. If its disk has stalled, the log closes in the background, so that the
 * program can finish its shutdown. Nothing that the member has acknowledged depends on the pending writes.
 */
export function closeUnlessStalled(member: MemberContext, replacement: LogReplacement): Promise<void> {
  const { runtime, options, label } = member;
  return waitFor<void>('closing the log', undefined, (resolve, reject) => {
    let timer: Timer;
    const check = (checks: number): void => {
      const { incarnation } = member;
      // A snapshot that waits for room on the disk ends only when its log is closed.
      if (incarnation?.opened.log.fullForMs !== undefined) incarnation.opened.log.close().catch(() => {});
      // The disk must be stalled at two successive checks, because the process may have been suspended.
      const hasChanged = reviewDisk(member);
      if (checks < CHECKS_MAX && (checks === 0 || hasChanged || !member.isDiskStalled)) {
        timer = runtime.setTimer(CHECK_MS, () => check(checks + 1));
        return;
      }
      log.alert(
        member.isDiskStalled
          ? '%s closes although its disk does not respond. Until it does, the log stays in use, and only SIGKILL ends the process: %s'
          : '%s closes although work on its log has not finished, such as a snapshot. The log stays in use until then. If the disk does not respond, only SIGKILL ends the process: %s',
        label,
        options.storage.description,
      );
      resolve();
    };
    check(0);
    replacement
      .idle()
      .then(() => member.incarnation?.close())
      .then(resolve, (thrown) => reject(toError(thrown)));
    return () => timer.cancel();
  });
}
