import { toError } from '@mosaik/primitives';
import type { MemberContext } from '../context.ts';

/** Replaces the log of a member: the open incarnation ends, its log is quarantined, and the next incarnation starts. */
export class LogReplacement {
  readonly #member: MemberContext;
  readonly #reopen: () => Promise<void>;
  #running: Promise<void> | undefined;

  constructor(member: MemberContext, reopen: () => Promise<void>) {
    this.#member = member;
    this.#reopen = reopen;
  }

  /** Whether one incarnation has ended and the next has not started. */
  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Resolves when no log is being replaced. */
  async idle(): Promise<void> {
    await this.#running;
  }

  /** Starts a replacement. `replace` must close the log, quarantine it and then call `reopen`. */
  start(name: string, replace: (reopen: () => Promise<void>) => Promise<void>): void {
    if (this.#member.options.scope.isClosing) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#running = promise;
    this.#member.spawnOnDisk(name, async () => {
      try {
        await replace(this.#reopen);
      } catch (thrown) {
        this.#member.onFailed(toError(thrown));
      } finally {
        this.#running = undefined;
        resolve();
      }
      this.#member.onStatusChanged();
    });
  }
}
