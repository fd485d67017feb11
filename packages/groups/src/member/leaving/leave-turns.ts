import type { Member } from '../member.ts';

/** Number of voters on disk that leave their groups at once on one node. */
export const HANDOVERS_MAX = 8;
/** Share of `leaveTimeoutMs` after which a member leaves without its turn. */
const WAIT_SHARE = 0.6;
/** Maximum duration of a turn, in ms. A longer handover waits for other members, and not for this machine. */
const TURN_MS = 150;
/** Round trip from which a handover mostly waits for the network, in ms. */
const DISTANT_MS = 20;

/**
 * Lets a member leave when it is its turn. It serves its group until then, and the wait counts towards `leaveTimeoutMs`. Commands wait during a
 * handover, and hundreds of handovers at once would each take as long as all of them.
 */
export async function leaveInTurn(member: Member, hurry: AbortSignal, forGood?: boolean): Promise<void> {
  if (forGood || !mayWait(member)) return await member.leave(hurry, forGood);
  const { runtime, settings } = member;
  const limit = new AbortController();
  const timer = runtime.setTimer(settings.leaveTimeoutMs, () => limit.abort());
  const release = await takeTurn(member, hurry);
  const turn = Promise.withResolvers<void>();
  void turn.promise.then(release);
  const turnTimer = runtime.setTimer(TURN_MS, turn.resolve);
  try {
    await member.leave(AbortSignal.any([limit.signal, hurry]));
  } finally {
    timer.cancel();
    turnTimer.cancel();
    turn.resolve();
  }
}

/** Returns a function that ends the turn, or undefined if the member must leave without one. */
async function takeTurn(member: Member, hurry: AbortSignal): Promise<(() => void) | undefined> {
  const { runtime, options, settings, changes } = member;
  const limit = new AbortController();
  const timer = runtime.setTimer(WAIT_SHARE * settings.leaveTimeoutMs, () => limit.abort());
  const unsubscribe = changes.subscribe(() => {
    if (!othersStay(member)) limit.abort();
  });
  const signal = AbortSignal.any([limit.signal, hurry]);
  const release = await options.handovers.acquire(1, { signal }).catch(() => undefined);
  timer.cancel();
  unsubscribe();
  // The waits of all groups may end together.
  if (release === undefined) await options.leaves.admit();
  return release;
}

/** A voter in memory must hand over before its process is killed. A learner could be promoted while it waits. */
function mayWait(member: Member): boolean {
  const { options, peers } = member;
  if (member.isEphemeral() || !member.hasVoterOn(options.self) || !othersStay(member)) return false;
  return peers
    .all()
    .some(({ bond: { peer } }) => member.hasVoterOn(peer) && (options.rttMs(peer) ?? 0) < DISTANT_MS);
}

/** Members that close together must know of each other. They would otherwise move votes between them. */
function othersStay({ peers }: Member): boolean {
  return (
    !peers.isCutOff && !peers.all().some(({ status }) => status.isLeaving && status.preference !== 'observer')
  );
}
