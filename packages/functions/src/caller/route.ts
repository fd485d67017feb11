import type { PeerInfo } from '@mosaik/discovery';
import type { FunctionId, PeerId, Runtime, TurnBudget } from '@mosaik/primitives';
import type { CallErrorCode } from '../errors.ts';
import type { CallFailure } from '../link/frame.ts';
import type { Multiplexer } from '../link/multiplexer.ts';
import type { NodeLines } from './call-lines.ts';

/** The services that a call uses from its caller. */
export interface CallRoute {
  readonly runtime: Runtime;
  /** Name of the function. */
  readonly name: string;
  readonly functionId: FunctionId;
  readonly idBytes: Uint8Array;
  readonly lines: NodeLines;
  /** The key of this caller's calls in the lines. */
  readonly lineKey: unknown;
  /** Reports that a call has left its handler, so that a waiting one can follow. It `wasWasted` if it was given up. */
  readonly onFreed: (requestBytes: number, wasWasted: boolean) => void;
  readonly isIdempotent: boolean;
  /** Whether the function returns a stream of responses. */
  readonly expectsStream: boolean;
  /** Number of handlers that `requireIf` accepts. */
  readonly known: () => number;
  /** Whether `requireIf` or the ticket rules reject a handler. */
  readonly hasUnwanted: () => boolean;
  /** Whether the tickets of a handler are still being checked. */
  readonly hasUnchecked: () => boolean;
  /** Returns the handler for the next attempt, or undefined if there is none. */
  readonly choose: (
    refusedBy: ReadonlyMap<PeerId, number>,
    except: PeerId | undefined,
  ) => PeerInfo | undefined;
  readonly linkTo: (peer: PeerId) => Multiplexer;
  /** Reports how an attempt has ended, see `HandlerRecord`. */
  readonly report: (peer: PeerId, code: number | undefined, reason?: string) => void;
  readonly reportFit: (peer: PeerId, refusals: ReadonlyMap<PeerId, number>) => void;
  /** Returns why the tickets of a handler are not valid now. Undefined if handlers need none. */
  readonly refusalOf: ((handler: PeerInfo) => string | undefined) | undefined;
  /** Calls `listener` when the known handlers may have changed. */
  readonly subscribe: (listener: () => void) => () => void;
  /** Like `subscribe`, but reports a new handler on this node at once instead of after the turn. Otherwise later calls could overtake. */
  readonly awaitHandlers: (listener: () => void) => () => void;
  /** Returns a promise if this node's entry does not contain its latest changes yet, or it has just started and knows no other handlers. */
  readonly pendingDiscovery: () => Promise<void> | undefined;
  /** Limits the aborted calls of this node that are reported in one turn of the event loop. */
  readonly aborts: TurnBudget;
  /** Limits the calls of this node that go to a new handler in one turn. */
  readonly wakes: TurnBudget;
  /** Counts a call without a result. */
  readonly countFailure: (code: CallErrorCode) => void;
  /** Restores an error that the function declares. */
  readonly restore: (failure: CallFailure) => Promise<Error>;
}

/** Describes handlers that all refuse this node. `reason` is that of one of them. */
export function describeRefusal(count: number, reason: string): string {
  return count === 1
    ? `the only known handler does not accept this node: ${reason}`
    : `none of the ${count} known handlers accepts this node: ${reason}`;
}

/** Explains why no handler has a call. */
export function describeHandlers(route: Pick<CallRoute, 'known' | 'hasUnwanted'>): string {
  const known = route.known();
  if (known === 0)
    return route.hasUnwanted()
      ? 'No known handler is accepted by requireIf and the ticket rules of this caller'
      : 'No handler is known';
  return known === 1
    ? 'The only known handler had no capacity or could not be reached'
    : `None of the ${known} known handlers had capacity and could be reached`;
}
