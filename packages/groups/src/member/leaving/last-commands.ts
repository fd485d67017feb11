import type { Member } from '../member.ts';

/**
 * Waits for the outcomes of the pending commands of a member that is about to leave, because it receives none after its removal. The wait
 * ends without a quorum, and after two election timeouts or `leaveTimeoutMs`.
 */
export async function untilAnswered(member: Member, hurry: AbortSignal): Promise<void> {
  const { runtime, session, peers, changes, incarnation } = member;
  const limit = new AbortController();
  const waitMs = Math.min(2 * (incarnation?.electionTimeoutMs() ?? 0), member.settings.leaveTimeoutMs);
  const timer = runtime.setTimer(waitMs, () => limit.abort());
  const isOver = (): boolean =>
    session.length === 0 || member.state !== 'running' || member.works === undefined || peers.isCutOff;
  await changes
    .condition('all commands have an outcome', isOver)
    .wait({ signal: AbortSignal.any([limit.signal, hurry]) })
    .catch(() => {});
  timer.cancel();
  limit.abort();
}
