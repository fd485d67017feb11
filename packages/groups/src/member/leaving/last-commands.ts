import type { Member } from '../member.ts';
import { canHandOver, votersOf } from './handover.ts';
import { startTimeLimit } from './time-limit.ts';

/** Maximum number of times that the wait is extended by `leaveTimeoutMs` for a snapshot. The handover follows, and must end before the process is killed. */
const EXTENSIONS_MAX = 3;

/**
 * Waits for the outcomes of the pending commands of a member that is about to leave, because it receives none after its removal. The wait
 * ends without a quorum, and after two election timeouts or `leaveTimeoutMs`. It is extended while commands wait for a snapshot, and once
 * more afterwards, because the snapshot of the leader may take longer. It is not extended if the group would end with the member and has
 * another voter, because the process may be killed before its handover.
 */
export async function untilAnswered(member: Member, hurry: AbortSignal): Promise<void> {
  const { runtime, session, peers, changes, incarnation, settings } = member;
  const isOver = (): boolean =>
    session.length === 0 || member.state !== 'running' || member.works === undefined || peers.isCutOff;
  const isCapturing = (): boolean => member.works?.applier.isCapturing === true;
  let waitMs = Math.min(2 * (incarnation?.electionTimeoutMs() ?? 0), settings.leaveTimeoutMs);
  for (let extensions = 0; extensions <= EXTENSIONS_MAX; extensions++) {
    const wasCapturing = isCapturing();
    const limit = startTimeLimit(runtime, waitMs, hurry);
    await changes
      .condition('all commands have an outcome', isOver)
      .wait({ signal: limit.signal })
      .catch(() => {});
    limit.end();
    if (isOver() || hurry.aborted || !(wasCapturing || isCapturing())) return;
    // The only voter has to promote a learner, which needs an entry that follows the pending commands.
    if (canHandOver(member) && votersOf(member).length > 1) return;
    waitMs = settings.leaveTimeoutMs;
  }
}
