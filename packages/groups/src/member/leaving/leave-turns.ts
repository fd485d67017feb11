import type { Member } from '../member.ts';
import { neverVotes } from '../options.ts';

/** Number of members on disk that leave their groups at once on one node. */
export const HANDOVERS_MAX = 8;
/** Share of `leaveTimeoutMs` after which a member leaves without its turn. */
const WAIT_SHARE = 0.6;

/**
 * Lets a member leave when it is its turn. It serves its group until then, and the wait counts towards `leaveTimeoutMs`. Commands wait during a
 * handover, and hundreds of handovers at once would each take as long as all of them.
 *
 * A member that does not return never waits, because its group needs the handover before the process is killed.
 */
export async function leaveInTurn(member: Member, hurry: AbortSignal, forGood?: boolean): Promise<void> {
  const { runtime, options, settings, peers } = member;
  if (forGood || member.isEphemeral() || neverVotes(options) || peers.size === 0 || peers.isCutOff)
    return await member.leave(hurry, forGood);
  const limitAfter = (share: number) => {
    const limit = new AbortController();
    const timer = runtime.setTimer(share * settings.leaveTimeoutMs, () => limit.abort());
    return { timer, signal: AbortSignal.any([limit.signal, hurry]) };
  };
  const [wait, whole] = [limitAfter(WAIT_SHARE), limitAfter(1)];
  const release = await options.handovers.acquire(1, { signal: wait.signal }).catch(() => undefined);
  try {
    // The waits of all groups end together.
    if (release === undefined) await options.leaves.admit();
    await member.leave(whole.signal);
  } finally {
    for (const { timer } of [wait, whole]) timer.cancel();
    release?.();
  }
}
