import { type Address, PeerUnreachableError } from '@mosaik/transport';

const ADDRESSES_MAX = 1_000;

/**
 * Divides the limited dials of one finder among its addresses. Every second search skips those that have failed, so that outdated ones cannot use
 * up the limits each time. The other searches begin with the first address again, because its node may only have started late.
 */
export class FailedAddresses {
  readonly #failed = new Set<Address>();
  #skips = false;
  #hasDialled = false;
  #isLimited = false;

  /** The addresses that the next search skips. */
  get skipped(): Iterable<Address> {
    return this.#skips ? this.#failed : [];
  }

  add(address: Address, error: Error): void {
    if (error instanceof PeerUnreachableError && error.isLimited) {
      this.#isLimited = true;
    } else {
      this.#failed.add(address);
      this.#hasDialled = true;
    }
  }

  /** Ends a search. `hasMore` means that the finder had more addresses than a search may dial. */
  endSearch(hasMore: boolean): void {
    if (this.#hasDialled) this.#skips = !this.#skips;
    if (!(hasMore || this.#isLimited) || this.#failed.size >= ADDRESSES_MAX) this.#failed.clear();
    this.#hasDialled = false;
    this.#isLimited = false;
  }
}
