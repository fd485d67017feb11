import type { PeerInfo } from '@mosaik/discovery';
import type { FunctionId, PeerId, Runtime } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import type { CallBudgets } from '../budgets.ts';
import { FunctionCode } from '../codes.ts';
import { streamSide } from '../definition.ts';
import { decodeCall, encodeFailure, Flag, type Frame, Kind } from '../link/frame.ts';
import { IncomingCall, type RequestListener } from '../link/incoming-call.ts';
import { Multiplexer } from '../link/multiplexer.ts';
import type { ReceivedCall } from './handled-call.ts';

/** Maximum number of calls on one link that this node has received and not ended. */
const CALLS_PER_LINK_MAX = 16_384;
/** A function with fewer calls is accepted on a full link, so that the backlogs of others cannot lock it out. */
const RESERVED_CALLS = 16;

/** Runs the calls of one function. */
export interface CallTarget {
  accept(call: ReceivedCall): void;
  refuseIfFull(call: Pick<ReceivedCall, 'incoming' | 'peer'>): void;
  cancel(incoming: IncomingCall, reason: string): void;
}

interface ServeOptions {
  readonly runtime: Runtime;
  readonly budgets: CallBudgets;
  /** Contains the multiplexer of each link while it is served. */
  readonly served: Set<Multiplexer>;
  readonly find: (id: FunctionId) => CallTarget | undefined;
  /** Adds the signed entry of a caller to the catalog. */
  readonly introduce: (entry: Uint8Array, peer: PeerId) => Promise<void>;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
}

/** Receives the calls of one peer, until its link has ended. */
export async function serveCalls(link: Link<Uint8Array>, options: ServeOptions): Promise<void> {
  const multiplexer: Multiplexer = new Multiplexer(options.runtime, options.budgets, (frame) => {
    if (frame.kind === Kind.Entry) return options.introduce(frame.body, link.peer);
    // Other frames belong to calls that have ended before the caller knew.
    return frame.kind === Kind.Call ? begin(frame, { link, multiplexer, options }) : undefined;
  });
  options.served.add(multiplexer);
  await multiplexer.lose(await multiplexer.run(link).finally(() => options.served.delete(multiplexer)));
}

/** What is known about a call before its request is complete. */
type ReceivedHead = Pick<ReceivedCall, 'stream' | 'deadlineMs' | 'attempt' | 'trace' | 'peer'>;

/** Passes a call to its target. */
class TargetListener implements RequestListener {
  readonly #target: CallTarget;
  readonly #head: ReceivedHead;
  readonly #options: ServeOptions;

  constructor(target: CallTarget, head: ReceivedHead, options: ServeOptions) {
    this.#target = target;
    this.#head = head;
    this.#options = options;
  }

  onRequest(incoming: IncomingCall, request: Uint8Array | undefined): void {
    const { stream, deadlineMs, attempt, trace, peer } = this.#head;
    const caller = this.#options.lookUp(peer);
    this.#target.accept({ incoming, request, stream, deadlineMs, attempt, trace, peer, caller });
  }

  onCancelled(incoming: IncomingCall, reason: string): void {
    this.#target.cancel(incoming, reason);
  }
}

interface Server {
  readonly link: Link<Uint8Array>;
  readonly multiplexer: Multiplexer;
  readonly options: ServeOptions;
}

/** Begins a call, or refuses it. If the refusal has to wait for the link, returns a promise, so that refusals do not accumulate. */
function begin(frame: Frame, { link, multiplexer, options }: Server): Promise<void> | undefined {
  const { id, flags } = frame;
  const { functionId, remainingMs, attempt, trace, part } = decodeCall(frame);
  const target = options.find(functionId);
  const isFull = multiplexer.size >= CALLS_PER_LINK_MAX && multiplexer.sizeOf(functionId) >= RESERVED_CALLS;
  if (target === undefined || isFull) {
    const refusal =
      target === undefined
        ? { code: FunctionCode.NotFound, message: 'this node does not handle the function' }
        : { code: FunctionCode.Overloaded, message: 'this node has received too many calls' };
    return multiplexer.sendFirst(encodeFailure(id, refusal));
  }
  const partFlags = flags & ~(Flag.Traced | Flag.Responses);
  const stream = streamSide(partFlags === Flag.Empty, (flags & Flag.Responses) !== 0);
  const deadlineMs = multiplexer.receivedAtMs + remainingMs;
  const listener = new TargetListener(
    target,
    { stream, deadlineMs, attempt, trace, peer: link.peer },
    options,
  );
  const incoming = new IncomingCall({ id, functionId, multiplexer, listener });
  if ((flags & Flag.Continued) !== 0) target.refuseIfFull({ incoming, peer: link.peer });
  incoming.begin(part, partFlags);
  return undefined;
}
