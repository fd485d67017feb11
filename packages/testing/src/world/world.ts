import { InvalidArgumentError, type NetworkId, type Runtime, sleep, type UniqueId } from '@mosaik/primitives';
import { EventKind } from '../clock/event-kind.ts';
import { HostClock } from '../clock/host-clock.ts';
import { Scheduler } from '../clock/scheduler.ts';
import { createFaults, type Faults } from '../faults/faults.ts';
import { RuleSet } from '../faults/rule.ts';
import { SimulatedNetwork } from '../network/network.ts';
import type { SimulatedNetworkOptions } from '../network/path.ts';
import { Seed } from '../random/seed.ts';
import { SimIdentities } from '../transport/identity.ts';
import { drive, type RunOptions } from './driver.ts';
import { type Host, type HostOptions, SimHost } from './host.ts';
import { Process } from './process.ts';
import { Trace, type TraceView } from './trace.ts';
import { type UntilOptions, Waits } from './waits.ts';

/** Options of {@link createWorld}. */
export interface WorldOptions {
  /** Seed of all random numbers. Contained in the message of each failure. Default 1. */
  readonly seed?: number | string;
  /** Properties of the network without faults: the same for all pairs of hosts, or a function of the two hosts. */
  readonly network?: SimulatedNetworkOptions;
  /** Name or id of the mosaik network that transports join by default. Default `test`. */
  readonly networkName?: NetworkId | string;
  /** Whether to record the latest events as text in `trace.lines`. A number sets how many; `true` means 10,000. Default false. */
  readonly trace?: boolean | number;
}

/** Counters of a world. */
export interface WorldStats {
  readonly events: number;
  readonly packets: number;
  readonly bytes: number;
  /** Number of connections that are open on at least one side. */
  readonly connections: number;
}

/** An error in background work or in a handler on a host. */
export interface HostError {
  readonly host: string;
  readonly error: Error;
  readonly where: string;
}

/**
 * A simulated world: hosts on a network, in virtual time. The same seed and the same program always give exactly the same events.
 */
export interface World {
  /** The seed as text. Pass it to {@link createWorld} to repeat a run. */
  readonly seed: string;
  /** True time since the world began, in ms. */
  readonly now: number;
  /** Clock, timers and random numbers for the test itself. Its clock shows the true time. */
  readonly runtime: Runtime;
  readonly hosts: readonly Host[];
  readonly faults: Faults;
  readonly trace: TraceView;
  readonly stats: WorldStats;
  /** The first 100 errors in background work. Errors of transports with their own `onError` are not included. */
  readonly errors: readonly HostError[];
  /** Adds a running host. */
  host(name: string, options?: HostOptions): Host;
  /**
   * Runs a test. Virtual time passes only during a run.
   *
   * The run fails when the test fails, when no event is left but the test still waits, when a limit is exceeded, and when code uses the
   * real clock, real timers or real random numbers, or leaves a rejection unhandled. The message of the error contains the seed.
   *
   * A world can run several tests in succession, each continuing from the state of the previous one. Only one world can run at a time in a
   * process.
   */
  run<T>(test: () => Promise<T>, options?: RunOptions): Promise<T>;
  /** Resolves after `durationMs` of virtual time. */
  sleep(durationMs: number): Promise<void>;
  /**
   * Resolves when `predicate` returns true.
   *
   * @throws {TimeoutError} when this takes longer than `withinMs` of virtual time (default one minute).
   */
  until(predicate: () => boolean, options?: UntilOptions): Promise<void>;
}

const MAX_ERRORS = 100;

/** Creates a world without hosts, at time 0. */
export function createWorld(options: WorldOptions = {}): World {
  return new SimWorld(options);
}

class SimWorld implements World {
  readonly runtime: Runtime;
  readonly faults: Faults;
  readonly trace: Trace;
  readonly errors: HostError[] = [];
  readonly scheduler: Scheduler;
  readonly waits: Waits;
  readonly #seed: Seed;
  readonly #network: SimulatedNetwork;
  readonly #identities: SimIdentities;
  readonly #networkName: NetworkId | string;
  readonly #kernel: Process;
  readonly #hosts = new Map<string, SimHost>();
  #lastIndex = 0;

  constructor(options: WorldOptions) {
    this.#seed = new Seed(options.seed ?? 1);
    this.trace = new Trace(options.trace ?? false);
    this.trace.text('seed', this.#seed.text);
    this.scheduler = new Scheduler(this.trace);
    this.#kernel = new Process({
      scheduler: this.scheduler,
      name: 'world',
      index: 0,
      isFirst: true,
      clock: new HostClock({}, { skewMs: 0 }, 0),
      random: this.#seed.stream('test'),
    });
    this.runtime = this.#kernel.runtime;
    this.waits = new Waits(this.#kernel);
    this.#networkName = options.networkName ?? 'test';
    this.#identities = new SimIdentities(this.#seed.id<UniqueId>('world secret'));
    const rules = new RuleSet();
    this.#network = new SimulatedNetwork({
      scheduler: this.scheduler,
      kernel: this.#kernel,
      seed: this.#seed,
      network: options.network ?? {},
      rules,
    });
    this.faults = createFaults({ rules, changed: (what) => this.#onFault(what) });
  }

  get seed(): string {
    return this.#seed.text;
  }

  get now(): number {
    return this.scheduler.nowMs;
  }

  get hosts(): readonly Host[] {
    return [...this.#hosts.values()];
  }

  get stats(): WorldStats {
    const { packets, bytes } = this.#network.stats;
    return {
      events: this.scheduler.dispatched,
      packets,
      bytes,
      connections: this.#network.connections,
    };
  }

  host(name: string, options: HostOptions = {}): Host {
    if (!/^[^/:\s]+$/.test(name))
      throw new InvalidArgumentError('name', 'must not be empty or contain "/", ":" or a space', `"${name}"`);
    if (this.#hosts.has(name))
      throw new InvalidArgumentError('name', 'must be new in this world', `"${name}" again`);
    const host = new SimHost(
      {
        scheduler: this.scheduler,
        seed: this.#seed,
        kernel: this.#kernel,
        network: this.#network,
        identities: this.#identities,
        defaultNetwork: this.#networkName,
        nextIndex: () => ++this.#lastIndex,
        onError: (where, error, what) => this.#onError(where, error, what),
      },
      name,
      options,
    );
    this.#hosts.set(name, host);
    this.#network.add(host);
    return host;
  }

  run<T>(test: () => Promise<T>, options: RunOptions = {}): Promise<T> {
    return drive(this, test, options);
  }

  sleep(durationMs: number): Promise<void> {
    return sleep(this.runtime, durationMs);
  }

  until(predicate: () => boolean, options: UntilOptions = {}): Promise<void> {
    return this.waits.until(predicate, options);
  }

  describe(): readonly string[] {
    const hosts = [...this.#hosts.values()];
    const crashed = hosts.filter((host) => !host.isUp);
    return [
      ...this.waits.descriptions.map((what) => `waiting until ${what}`),
      `${hosts.length - crashed.length} of ${hosts.length} hosts up`,
      ...firstOf(crashed.map(({ name }) => `${name} has crashed, so its calls never end, including close()`)),
      `${this.#network.connections} connections`,
      ...firstOf(this.#network.heldUp),
      ...firstOf(hosts.flatMap((host) => host.activity)),
    ];
  }

  #onFault(what: string): void {
    this.trace.event(this.now, this.#kernel, EventKind.fault);
    this.trace.text('what', what);
    this.#network.rulesChanged();
  }

  #onError(host: string, error: Error, where: string): void {
    this.trace.text('error', `${host} ${where} ${error.message}`);
    if (this.errors.length < MAX_ERRORS) this.errors.push({ host, error, where });
  }
}

/** Maximum number of lines per section of the description, because a large world has too many. */
const MAX_DESCRIBED = 20;

function firstOf(lines: readonly string[]): readonly string[] {
  const more = lines.length - MAX_DESCRIBED;
  return more > 0 ? [...lines.slice(0, MAX_DESCRIBED), `and ${more} more`] : lines;
}
