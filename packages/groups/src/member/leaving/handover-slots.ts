import type { Member } from '../member.ts';
import { startTimeLimit } from './time-limit.ts';

/** Number of voters on disk that leave their groups at once on one node. */
export const HANDOVERS_MAX = 8;
/** Share of `leaveTimeoutMs` after which a member leaves without a slot. */
const WAIT_SHARE = 0.6;
/** Maximum time for which a slot is held, in ms. A longer handover waits for other members, and not for this machine. */
const SLOT_MS = 150;
/** Round trip from which a handover mostly waits for the network, in ms. */
const DISTANT_MS = 20;

/**
 * Lets a member leave when a slot is free. It serves its group until then, and the wait counts towards `leaveTimeoutMs`. Commands wait during a
 * handover, and hundreds of handovers at once would each take as long as all of them.
 */
export async function leaveWithSlot(member: Member, hurry: AbortSignal, forGood = false): Promise<void> {
  if (forGood || !mayWait(member)) return await member.leave(hurry, forGood);
  const { runtime } = member;
  const sinceMs = runtime.now();
  const release = await acquireSlot(member, hurry);
  const slot = Promise.withResolvers<void>();
  void slot.promise.then(release);
  const timer = runtime.setTimer(SLOT_MS, slot.resolve);
  try {
    await member.leave(hurry, forGood, runtime.now() - sinceMs);
  } finally {
    timer.cancel();
    slot.resolve();
  }
}

/** Returns a function that frees the slot, or undefined if the member must leave without one. */
async function acquireSlot(member: Member, hurry: AbortSignal): Promise<(() => void) | undefined> {
  const { runtime, options, settings, changes } = member;
  const { signal, end } = startTimeLimit(runtime, WAIT_SHARE * settings.leaveTimeoutMs, hurry);
  const unsubscribe = changes.subscribe(() => {
    if (!othersStay(member)) end();
  });
  const release = await options.handovers.acquire(1, { signal }).catch(() => undefined);
  end();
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
