import type { PeerInfo } from '@mosaik/discovery';
import { type PeerId, type Runtime, randomInt } from '@mosaik/primitives';

/** What the choice of a handler is based on. */
export interface HandlerLoad {
  /** Number of calls of this node that the peer has not answered yet. */
  readonly inFlight: (peer: PeerId) => number;
  /** Returns the handler that has sent the last response. */
  readonly lastResponder: () => PeerId | undefined;
  /** Returns the handlers that have not failed or refused a call recently. */
  readonly preferred: (handlers: readonly PeerInfo[]) => readonly PeerInfo[];
}

/**
 * Chooses one of the handlers: of two random ones, the one with fewer calls in flight, then the one with the shorter round trip. This spreads
 * load nearly as well as comparing all of them, and nodes do not all choose the same one ("The Power of Two Choices in Randomized Load
 * Balancing", Mitzenmacher, 2001). Handlers that are avoided are chosen only if there are no others.
 *
 * Both may be small or slow, and their queues would then grow without a limit. So the handler that has answered last is chosen if it has even
 * fewer calls ("The Use of Memory in Randomized Load Balancing", Shah and Prabhakar, 2002).
 */
export function chooseHandler(
  handlers: readonly PeerInfo[],
  load: HandlerLoad,
  runtime: Pick<Runtime, 'random'>,
): PeerInfo | undefined {
  if (handlers.length === 1) return handlers[0];
  const preferred = load.preferred(handlers);
  const candidates = preferred.length > 0 ? preferred : handlers;
  if (candidates.length < 2) return candidates[0];
  const firstIndex = randomInt(runtime, candidates.length);
  const otherIndex = randomInt(runtime, candidates.length - 1);
  const first = candidates[firstIndex] as PeerInfo;
  const other = candidates[otherIndex < firstIndex ? otherIndex : otherIndex + 1] as PeerInfo;
  const difference =
    load.inFlight(first.peer) - load.inFlight(other.peer) || roundTripOf(first) - roundTripOf(other);
  const chosen = difference > 0 ? other : first;
  const last = load.lastResponder();
  if (last === undefined || load.inFlight(last) >= load.inFlight(chosen.peer)) return chosen;
  return candidates.find(({ peer }) => peer === last) ?? chosen;
}

/** An unmeasured round trip counts as a long one, because the connection is yet to be opened. */
function roundTripOf({ rttMs }: PeerInfo): number {
  return rttMs ?? 1_000;
}
