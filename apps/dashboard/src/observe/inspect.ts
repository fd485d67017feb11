import { type Network, type PeerId, type PeerInfo, PeerUnreachableError } from 'mosaik';
import { type Inspection, inspectionProtocol } from 'mosaik/inspection';
import { decodeCbor, safeText, throwIfAborted, toError, validateSync, withTimeout } from 'mosaik/primitives';
import { inspectionSchema } from './inspection-schema.ts';

const TIMEOUT_MS = 2_000;
/** Number of nodes that are inspected concurrently. */
const AT_ONCE = 16;
/** Maximum number of nodes that {@link survey} inspects. */
export const SURVEYED_MAX = 256;

/** A node with its catalog entry and its inspection, if it answered. */
export interface Surveyed {
  readonly peer: PeerInfo;
  readonly inspection: Inspection | undefined;
  /** Its inspection in the previous survey, from which rates are computed. */
  readonly previous?: Inspection | undefined;
  /** Difference between its clock and that of this machine when it answered, in ms. Positive if its clock is ahead. */
  readonly clockAheadMs: number;
  /** Why the node did not answer. */
  readonly problem: string | undefined;
  /** Whether no connection to the node could be opened. */
  readonly isUnreachable?: boolean;
}

/**
 * Requests the state of a node.
 *
 * @throws {MosaikError} when the node cannot be reached or its answer is invalid.
 */
export function inspect(network: Network, peer: PeerId, signal?: AbortSignal): Promise<Inspection> {
  const limit = { what: 'the inspection', timeoutMs: TIMEOUT_MS, signal };
  return withTimeout(network.runtime, limit, async (within) => {
    await using link = await network.transport.open(peer, inspectionProtocol, { signal: within });
    const answer = await link.receive({ signal: within });
    return validateSync(inspectionSchema, decodeCbor(answer ?? new Uint8Array()));
  });
}

/** Inspects all nodes in the catalog, up to 256, in the order of their ids. Rates are known if the previous survey is given. Rejects if the signal is aborted. */
export async function survey(
  network: Network,
  signal?: AbortSignal,
  previous: readonly Surveyed[] = [],
): Promise<readonly Surveyed[]> {
  const last = new Map(previous.map(({ peer, inspection }) => [peer.peer, inspection]));
  const peers = [...network.discovery.catalog].slice(0, SURVEYED_MAX);
  const surveyed: Surveyed[] = [];
  const next = peers.entries();
  const work = async (): Promise<void> => {
    for (const [at, peer] of next)
      surveyed[at] = { ...(await look(network, peer, signal)), previous: last.get(peer.peer) };
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  // The nodes that were not asked would look like silent ones.
  throwIfAborted(signal, 'inspecting the nodes');
  return surveyed;
}

/** Inspects a node. Does not throw if it does not answer. */
export async function look(
  network: Network,
  peer: PeerInfo,
  signal: AbortSignal | undefined,
): Promise<Surveyed> {
  try {
    return surveyedOf(network, peer, await inspect(network, peer.peer, signal));
  } catch (thrown) {
    const { message } = toError(thrown);
    const isUnreachable = thrown instanceof PeerUnreachableError;
    return { peer, inspection: undefined, clockAheadMs: 0, problem: safeText(message), isUnreachable };
  }
}

/** Combines the catalog entry of a node with the inspection that it has just sent. */
export function surveyedOf({ runtime }: Network, peer: PeerInfo, inspection: Inspection): Surveyed {
  const clockAheadMs = inspection.wallMs - runtime.wallNow();
  return { peer, inspection, clockAheadMs, problem: undefined };
}
