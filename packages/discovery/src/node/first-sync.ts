import type { Scope } from '@mosaik/primitives';
import type { Bootstrap } from '../overlay/bootstrap.ts';

/** Time after the start of a node from which it no longer waits for its first sync, in ms. */
const WAIT_MS_MAX = 10_000;
/** Interval at which a wait checks whether the bootstrap addresses have failed, in ms. */
const CHECK_MS = 50;

/** Tracks whether a node that has just started still expects the catalog from a bootstrap node. */
export class FirstSync {
  readonly #scope: Scope;
  readonly #bootstrap: Bootstrap;
  readonly #untilMs: number;
  #wait: PromiseWithResolvers<void> | undefined;
  #isOver = false;

  constructor(scope: Scope, bootstrap: Bootstrap) {
    this.#scope = scope;
    this.#bootstrap = bootstrap;
    this.#untilMs = scope.runtime.now() + WAIT_MS_MAX;
    scope.onClose(() => this.end());
  }

  /** See `Discovery.pendingCatalog`. */
  get pending(): Promise<void> | undefined {
    if (!this.#isOver && this.#wait === undefined) {
      this.#wait = Promise.withResolvers();
      this.#check();
    }
    return this.#isOver ? undefined : this.#wait?.promise;
  }

  end(): void {
    this.#isOver = true;
    this.#wait?.resolve();
  }

  #check(): void {
    const { others, problems } = this.#bootstrap;
    const mayAnswer = others.some((address) => !problems.has(address));
    if (this.#isOver || !mayAnswer || this.#scope.isClosing || this.#scope.runtime.now() >= this.#untilMs)
      this.end();
    else this.#scope.after(CHECK_MS, () => this.#check());
  }
}
