import { type Runtime, TokenBuckets, type UniqueId } from '@mosaik/primitives';
import { type IdPrefixes, prefixesOf } from '../entry/id-prefixes.ts';

/** Maximum number of offers in a hint. A program that opens more at once waits for only one announcement. */
export const HINTED_MAX = 256;
/** Each hint changes the catalogs of the neighbours. The burst is for the start of a program. */
export const HINT_LIMITS = { perSecond: 10, burst: 4_096 };

/**
 * Sends new offers to the neighbours while the announcement for all nodes has to wait. A program that awaits a peer for each new stream or
 * group would otherwise wait for each announcement. See decision 57.
 */
export class OfferHints {
  readonly #send: (offers: IdPrefixes) => void;
  readonly #limit: TokenBuckets<true>;
  /** The offers since the last entry. Undefined after another change, such as a new tag, which peers must not receive later than an offer. */
  #offers: UniqueId[] | undefined;
  /** Number of offers since the last entry, including withdrawn ones. */
  #addedCount = 0;
  #sentCount = 0;

  constructor(runtime: Runtime, send: (offers: IdPrefixes) => void) {
    this.#send = send;
    this.#limit = new TokenBuckets(runtime, HINT_LIMITS);
  }

  /** Must be called when an entry with all changes so far is made. */
  reset(): void {
    this.#offers = [];
    this.#addedCount = 0;
    this.#sentCount = 0;
  }

  /** Sends no hints until the next entry. */
  suspend(): void {
    this.#offers = undefined;
  }

  add(offer: UniqueId): void {
    this.#offers?.push(offer);
    if (++this.#addedCount > HINTED_MAX) this.suspend();
  }

  /** Omits an offer from further hints. It causes no hint itself, because short-lived offers would use up the limit. */
  remove(offer: UniqueId): void {
    this.#offers = this.#offers?.filter((other) => other !== offer);
  }

  /** Sends all offers since the last entry if there are new ones, so that each hint makes up for lost ones. */
  flush(): void {
    if (this.#offers === undefined || this.#sentCount === this.#addedCount || !this.#limit.take(true)) return;
    this.#sentCount = this.#addedCount;
    this.#send(prefixesOf(this.#offers));
  }
}
