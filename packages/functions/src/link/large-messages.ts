import { InFlightSet } from '@mosaik/primitives';
import { FunctionTurns, type OfFunction } from './function-turns.ts';

/** Size up to which a message does not wait for much larger ones. */
const MEDIUM_BYTES_MAX = 256 * 1024;
/** Maximum number of messages of one class that are sent at once. More than one, so that a very large message does not delay all others. */
const SENDING_MAX = 4;

interface SizeClass<Call extends OfFunction> {
  readonly sending: InFlightSet<Call>;
  readonly waiting: FunctionTurns<Call>;
}

/**
 * Decides which calls on a link may send a message with several parts, in the order of the attempts of each function. If all took turns, all messages would
 * be complete at about the same time: on an overloaded link, after every call has timed out.
 */
export class LargeMessages<Call extends OfFunction> {
  readonly #medium: SizeClass<Call> = { sending: new InFlightSet(), waiting: new FunctionTurns() };
  readonly #large: SizeClass<Call> = { sending: new InFlightSet(), waiting: new FunctionTurns() };

  /** Returns whether a call may send its message now. Otherwise {@link LargeMessages.end} returns it later. */
  begin(call: Call, bytes: number): boolean {
    const { sending, waiting } = bytes <= MEDIUM_BYTES_MAX ? this.#medium : this.#large;
    (sending.size < SENDING_MAX || sending.has(call) ? sending : waiting).add(call);
    return sending.has(call);
  }

  /** Removes a call. Returns the call that may send in its place, if there is one. */
  end(call: Call): Call | undefined {
    return replace(this.#medium, call) ?? replace(this.#large, call);
  }
}

function replace<Call extends OfFunction>(
  { sending, waiting }: SizeClass<Call>,
  call: Call,
): Call | undefined {
  waiting.delete(call);
  if (!sending.has(call)) return undefined;
  sending.delete(call);
  const next = waiting.take();
  if (next === undefined) return undefined;
  waiting.endTurn(next);
  sending.add(next);
  return next;
}
