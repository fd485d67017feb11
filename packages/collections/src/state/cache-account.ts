/** Maximum estimated memory of all caches of a thread. */
export const CACHES_BYTES_MAX: number = 64 * 1024 ** 2;
/** Size from which a cache counts. Smaller ones need no weak reference, so the copies of tables in transactions stay cheap. */
const COUNTED_BYTES_MIN = 64 * 1024;

/** The accounts that count. Caches are never closed, so the references are weak. */
let counted: WeakRef<CacheAccount>[] = [];
/** Upper limit for the sum of their bytes. It includes accounts that were collected. */
let totalBytes = 0;

/** The estimated memory of a cache. When all caches together exceed their limit, the largest ones are cleared. */
export class CacheAccount {
  bytes = 0;
  readonly #clear: () => void;
  #isCounted = false;

  /** @param clear Empties the cache, and subtracts its bytes. */
  constructor(clear: () => void) {
    this.#clear = clear;
  }

  /** Adds bytes, or subtracts them if the number is negative. May clear this cache. */
  add(bytes: number): void {
    this.bytes += bytes;
    if (this.#isCounted) totalBytes += bytes;
    else if (this.bytes >= COUNTED_BYTES_MIN) {
      this.#isCounted = true;
      counted.push(new WeakRef(this));
      totalBytes += this.bytes;
    }
    if (bytes > 0 && totalBytes > CACHES_BYTES_MAX) CacheAccount.#makeRoom();
  }

  static #makeRoom(): void {
    const accounts = counted.flatMap((account) => account.deref() ?? []).sort((a, b) => b.bytes - a.bytes);
    totalBytes = accounts.reduce((sum, { bytes }) => sum + bytes, 0);
    counted = counted.filter((account) => account.deref() !== undefined);
    if (totalBytes <= CACHES_BYTES_MAX) return;
    for (const account of accounts) if (totalBytes > CACHES_BYTES_MAX / 2) account.#clear();
  }
}
