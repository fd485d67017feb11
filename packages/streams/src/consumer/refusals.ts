import { type Discovery, needsNewTicket, type PeerInfo, type Ticket } from '@mosaik/discovery';
import { equalBytes, jitter, type Runtime } from '@mosaik/primitives';
import { LinkEndedError } from '@mosaik/transport';
import { isSame } from '../conditions/peer-condition.ts';

/** Reason with which a peer refuses a node whose catalog entry it does not have. It has not checked `acceptIf` or tickets then. */
export const NOT_IN_CATALOG = 'this peer is not in the catalog';

/** Longest delay between two attempts, in ms. */
const DELAY_MAX_MS = 60_000;
/** Longest delay as a fraction of the time for which the peer has been refusing. */
const DELAY_SHARE = 1 / 4;

/** Whether a peer has closed a link because it does not have the catalog entry of this node. */
export function isUnknownThere(error: Error): boolean {
  return reasonOf(error) === NOT_IN_CATALOG;
}

function reasonOf(error: Error): string {
  return error instanceof LinkEndedError && 'reason' in error.end ? error.end.reason : '';
}

/**
 * Slows down the attempts at a peer whose `acceptIf` or ticket rules keep refusing this node. The attempts never stop, because the verdict may
 * also depend on the time or on the state of the application.
 */
export class Refusals {
  readonly #runtime: Runtime;
  /** Monotonic time of the first refusal since the last reset. */
  #sinceMs: number | undefined;
  #peer: PeerInfo | undefined;
  /** The tickets of this node at the last refusal. */
  #tickets: readonly Ticket[] = [];
  /** Whether the last delay since the last reset was longer than the backoff. */
  #isSlowed = false;
  /** Whether the last refusal can only end with a new ticket. That causes an attempt at once, so the delay is the longest one. */
  #needsTicket = false;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Records a refusal. A new ticket of this node may begin later, or its first check may fail, so the attempts become frequent again. */
  add(refusal: Error, discovery: Discovery): void {
    const { tickets } = discovery.me;
    const isKnown = ({ data }: Ticket): boolean =>
      this.#tickets.some((known) => equalBytes(known.data, data));
    if (!tickets.every(isKnown)) this.reset();
    this.#tickets = tickets;
    this.#needsTicket = needsNewTicket(reasonOf(refusal), tickets, discovery.wallNow());
    this.#sinceMs ??= this.#runtime.now();
  }

  /** Call this after any other outcome. */
  reset(): void {
    this.#sinceMs = undefined;
    this.#isSlowed = false;
  }

  /** Resets if the entry or the round trip of the peer has changed. Returns whether the current delay should therefore end. */
  update(peer: PeerInfo): boolean {
    const before = this.#peer;
    this.#peer = peer;
    if (before === undefined || isSame(before, peer)) return false;
    const wasSlowed = this.#isSlowed;
    this.reset();
    return wasSlowed;
  }

  /** Returns the delay before the next attempt, which is at least `backoffMs`. */
  delayMs(backoffMs: number): number {
    this.#isSlowed = false;
    if (this.#sinceMs === undefined) return backoffMs;
    const maxMs = Math.min(DELAY_MAX_MS, DELAY_SHARE * (this.#runtime.now() - this.#sinceMs));
    const slowedMs = jitter(this.#runtime, 0.9 * (this.#needsTicket ? DELAY_MAX_MS : maxMs));
    this.#isSlowed = slowedMs > backoffMs;
    return Math.max(slowedMs, backoffMs);
  }
}
