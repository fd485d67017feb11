import type { Member } from '../member.ts';
import { startTimeLimit } from './time-limit.ts';

/**
 * Waits for the outcomes of the pending commands of a member that is about to leave, because it receives none after its removal. The wait
 * ends without a quorum, and after two election timeouts or `leaveTimeoutMs`.
 */
export async function untilAnswered(member: Member, hurry: AbortSignal): Promise<void> {
  const { runtime, session, peers, changes, incarnation } = member;
  const waitMs = Math.min(2 * (incarnation?.electionTimeoutMs() ?? 0), member.settings.leaveTimeoutMs);
  const limit = startTimeLimit(runtime, waitMs, hurry);
  const isOver = (): boolean =>
    session.length === 0 || member.state !== 'running' || member.works === undefined || peers.isCutOff;
  await changes
    .condition('all commands have an outcome', isOver)
    .wait({ signal: limit.signal })
    .catch(() => {});
  limit.end();
}
