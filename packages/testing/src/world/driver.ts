import { loadDeferredModules, toError } from '@mosaik/primitives';
import type { Scheduler } from '../clock/scheduler.ts';
import { installGuard, type Leak, nextTurn } from '../guard.ts';
import { DeadlockError, LeakError, LimitExceededError, SimulationError, withSeed } from './errors.ts';
import type { Waits } from './waits.ts';

/** Limits of a run. Exceeding one fails the run. */
export interface RunOptions {
  /** Maximum virtual time of the run, in ms. Default one hour. */
  readonly maxVirtualMs?: number;
  /** Maximum number of events of the run. They take minutes of real time. Default 100 million. */
  readonly maxEvents?: number;
  /** Fails the run when aborted, such as the signal of the test runner's context. */
  readonly signal?: AbortSignal;
}

const DEFAULT_MAX_VIRTUAL_MS = 3_600_000;
const DEFAULT_MAX_EVENTS = 100_000_000;

/**
 * Number of turns of the event loop that are requested at a time. The platform runs all microtasks between two of them, as required.
 * Requesting 128 at a time takes a seventh of the time of requesting them individually (6.1 compared with 0.9 million per second, Node 24).
 */
const TURNS_AT_ONCE = 128;

/** The parts of a world that a driver needs. */
export interface Drivable {
  readonly seed: string;
  readonly scheduler: Scheduler;
  readonly waits: Waits;
  /** Describes the state of the world, for the message of a deadlock. */
  describe(): readonly string[];
}

/** Seed of the world that is running. Only one can run in a process, because the guard replaces global functions. */
let runningSeed: string | undefined;

/** Runs `test` and the events of the world. See `World.run`. */
export async function drive<T>(world: Drivable, test: () => Promise<T>, options: RunOptions): Promise<T> {
  if (runningSeed !== undefined) {
    const message = `another world is already running in this process (seed ${runningSeed}): runs cannot be nested or concurrent`;
    throw new SimulationError('ERR_SIMULATION_BUSY', message);
  }
  runningSeed = world.seed;
  try {
    const loading = loadDeferredModules();
    if (loading !== undefined) await loading;
    return await new WorldRun<T>(world, test, options).outcome;
  } catch (thrown) {
    throw withSeed(toError(thrown), world.seed, world.scheduler.nowMs);
  } finally {
    runningSeed = undefined;
  }
}

/** One run. It processes one event per turn, until the test settles or an error occurs. */
class WorldRun<T> {
  readonly outcome: Promise<T>;
  readonly #world: Drivable;
  readonly #options: RunOptions;
  readonly #endMs: number;
  readonly #endEvents: number;
  readonly #restore: () => void;
  readonly #finish: { resolve: (value: T) => void; reject: (error: Error) => void };
  #turnsAhead = 0;
  #settled: { readonly value: T } | undefined;
  #failure: Error | undefined;

  constructor(world: Drivable, test: () => Promise<T>, options: RunOptions) {
    this.#world = world;
    this.#options = options;
    this.#endMs = world.scheduler.nowMs + (options.maxVirtualMs ?? DEFAULT_MAX_VIRTUAL_MS);
    this.#endEvents = world.scheduler.dispatched + (options.maxEvents ?? DEFAULT_MAX_EVENTS);
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    this.outcome = promise;
    this.#finish = { resolve, reject };
    this.#restore = installGuard({
      leaked: (leak) => this.#fail(leakError(leak)),
      rejected: (reason) => this.#fail(rejectionError(reason)),
    });
    this.#start(test);
    this.#askForTurns();
  }

  #start(test: () => Promise<T>): void {
    // Starts the test in a microtask, so that its first steps run under the same conditions as later ones.
    Promise.resolve()
      .then(test)
      .then(
        (value) => {
          this.#settled = { value };
        },
        (thrown) => this.#fail(toError(thrown)),
      );
  }

  #fail(error: Error): void {
    this.#failure ??= error;
  }

  #askForTurns(): void {
    this.#turnsAhead = TURNS_AT_ONCE;
    for (let turn = 0; turn < TURNS_AT_ONCE; turn++) nextTurn(this.#turn);
  }

  readonly #turn = (): void => {
    this.#turnsAhead--;
    if (!this.#isOver) this.#advance();
    if (this.#turnsAhead > 0) return;
    if (this.#isOver) this.#end();
    else this.#askForTurns();
  };

  get #isOver(): boolean {
    return this.#failure !== undefined || this.#settled !== undefined;
  }

  #advance(): void {
    const { scheduler, waits } = this.#world;
    try {
      // Tests that wait for a condition continue before the next event.
      if (waits.check()) return;
      if (!scheduler.step()) throw new DeadlockError(this.#world.describe());
      this.#requireWithinLimits();
    } catch (thrown) {
      this.#fail(toError(thrown));
    }
  }

  #requireWithinLimits(): void {
    const { scheduler } = this.#world;
    const { maxVirtualMs = DEFAULT_MAX_VIRTUAL_MS, maxEvents = DEFAULT_MAX_EVENTS, signal } = this.#options;
    if (scheduler.nowMs > this.#endMs) throw this.#limit(`${maxVirtualMs} virtual ms (maxVirtualMs)`);
    if (scheduler.dispatched > this.#endEvents) throw this.#limit(`${maxEvents} events (maxEvents)`);
    if (signal?.aborted) throw this.#limit('the time its signal allowed');
  }

  #limit(what: string): LimitExceededError {
    return new LimitExceededError(what, this.#world.describe());
  }

  #end(): void {
    this.#restore();
    if (this.#failure) this.#finish.reject(this.#failure);
    else if (this.#settled) this.#finish.resolve(this.#settled.value);
  }
}

function leakError({ what, stack }: Leak): LeakError {
  const hint = 'code in a simulation must take time and randomness from its Runtime';
  return new LeakError(`${what} of the real world was used: ${hint}\n${stack}\n`);
}

function rejectionError(reason: unknown): LeakError {
  const cause = toError(reason);
  return new LeakError(`a promise was rejected, and the rejection was not handled: ${cause.message}`, {
    cause,
  });
}
