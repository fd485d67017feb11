import type { Discovery } from '@mosaik/discovery';
import type { Scope } from '@mosaik/primitives';

/** Time after the start of a store for which the readers of a stream wait if this node writes it, in ms. */
const WRITER_WAIT_MS = 750;

/**
 * Delays the readers of a node that has just started until it has the catalog. Otherwise they would begin with the local replica alone, and skip
 * older data of others. Readers of a stream that this node writes wait only briefly, because its own data meanwhile leaves the retention.
 */
export class CatalogWait {
  readonly #scope: Scope;
  readonly #discovery: Discovery;
  readonly #writersUntilMs: number;
  #ofWriters: Promise<void> | undefined;
  #isOverForWriters = false;

  constructor(scope: Scope, discovery: Discovery) {
    this.#scope = scope;
    this.#discovery = discovery;
    this.#writersUntilMs = scope.runtime.now() + WRITER_WAIT_MS;
  }

  /** Returns a promise if a reader must not begin yet. */
  pending(isWriter: boolean): Promise<void> | undefined {
    const { pendingCatalog } = this.#discovery;
    if (pendingCatalog === undefined || !isWriter) return pendingCatalog;
    if (this.#isOverForWriters) return undefined;
    this.#ofWriters ??= new Promise((resolve) => {
      void pendingCatalog.then(resolve);
      this.#scope.after(Math.max(0, this.#writersUntilMs - this.#scope.runtime.now()), () => {
        this.#isOverForWriters = true;
        resolve();
      });
    });
    return this.#ofWriters;
  }
}
