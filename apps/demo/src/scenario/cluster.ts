import { type ChildProcess, fork } from 'node:child_process';
import { randomBytes, randomInt } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { formatInvite } from 'mosaik';
import { systemRuntime } from 'mosaik/primitives';
import { randomNetworkSecret } from 'mosaik/transport';
import type { Instruction, NodeConfig, Status } from '../contract.ts';
import { NODE_PROGRAM } from '../files.ts';
import { type Journal, openJournal } from '../journal.ts';
import { ALL_PROCESSES, BEACON, type DemoProcess, TRADERS } from './processes.ts';

const LOOPBACK = '/ip4/127.0.0.1/tcp';
/** Below the ports that operating systems assign. Otherwise a process that starts before the beacon could get its port. */
const BEACON_PORTS = { first: 10_000, end: 20_000 } as const;
const PORT_ATTEMPTS = 20;

/** Name of the runner's own journal. */
export const RUNNER_JOURNAL = 'runner.ndjson';

interface Running {
  readonly definition: DemoProcess;
  readonly child: ChildProcess;
  readonly exited: Promise<unknown>;
  status: Status | undefined;
  isEnding: boolean;
}

export interface ClusterOptions {
  readonly folder: string;
  readonly ordersFile: string;
  readonly spreadMs: number;
  readonly isEndless: boolean;
}

/** Starts and kills the processes of the demo and receives their status. They end when this process ends, even if it crashes. */
export class Cluster implements AsyncDisposable {
  /** Processes that ended unexpectedly. */
  readonly surprises: string[] = [];
  readonly #options: ClusterOptions;
  readonly #journal: Journal;
  readonly #running = new Map<string, Running>();
  readonly #changes = new EventEmitter();
  readonly #token = randomBytes(16).toString('hex');
  readonly #secret = randomNetworkSecret(systemRuntime);
  readonly #beaconAddress: string;

  private constructor(options: ClusterOptions, port: number) {
    this.#options = options;
    this.#journal = openJournal(join(options.folder, RUNNER_JOURNAL));
    this.#beaconAddress = `${LOOPBACK}/${port}`;
    // Runs before the listener that removes the folder. Otherwise a process could create files in it again.
    process.prependListener('exit', this.#killAll);
  }

  static async open(options: ClusterOptions): Promise<Cluster> {
    return new Cluster(options, await freePort());
  }

  /** Status of all running processes, in the order of {@link ALL_PROCESSES}. */
  get statuses(): ReadonlyMap<string, Status> {
    const entries = ALL_PROCESSES.flatMap(({ name }) => {
      const { status, isEnding } = this.#running.get(name) ?? { status: undefined, isEnding: true };
      return status === undefined || isEnding ? [] : ([[name, status]] as const);
    });
    return new Map(entries);
  }

  /** Whether the process was started and has not ended. */
  isRunning(name: string): boolean {
    return this.#running.has(name);
  }

  /**
   * Starts a process with one bootstrap address, by default that of the beacon.
   *
   * @throws {Error} when the process is already running.
   */
  start(definition: DemoProcess, bootstrap: string = this.#beaconAddress): void {
    const { name, role, index } = definition;
    if (this.isRunning(name)) throw new Error(`${name} is already running`);
    const { folder, ordersFile, spreadMs, isEndless } = this.#options;
    const isBeacon = definition === BEACON;
    const config: NodeConfig = {
      name,
      role,
      invite: formatInvite({
        name: 'mosaik demo',
        addresses: isBeacon ? [] : [bootstrap],
        secrets: [this.#secret],
      }),
      secretKey: `${this.#token} ${name}`,
      groupKey: `matchers ${this.#token}`,
      listen: isBeacon ? this.#beaconAddress : `${LOOPBACK}/0`,
      folder,
      orders: { file: ordersFile, first: index, of: TRADERS.length, spreadMs, isEndless },
    };
    const child = fork(NODE_PROGRAM, {
      env: { ...process.env, MOSAIK_DEMO: JSON.stringify(config) },
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    const running: Running = {
      definition,
      child,
      exited: once(child, 'exit'),
      status: undefined,
      isEnding: false,
    };
    this.#running.set(name, running);
    this.#journal.note({ kind: 'started', name });
    child.on('message', (status: Status) => {
      running.status = status;
      this.#changes.emit('change');
    });
    child.on('exit', (code, signal) => this.#onExit(running, signal ?? `exit code ${code}`));
  }

  /** Kills a process with SIGKILL, so that it cannot clean up. */
  async kill(name: string): Promise<void> {
    const running = this.#running.get(name);
    if (running === undefined) return;
    running.isEnding = true;
    this.#journal.note({ kind: 'killed', name });
    running.child.kill('SIGKILL');
    await running.exited;
  }

  send(instruction: Instruction): void {
    // Sending fails if the process has just ended. The callback ignores that, because `#onExit` handles the end.
    for (const { child } of this.#running.values()) child.send(instruction, () => {});
  }

  /** Waits until the check succeeds. Returns false on timeout or when the signal is aborted. */
  async until(check: () => boolean, withinMs: number, signal?: AbortSignal): Promise<boolean> {
    const timeout = AbortSignal.timeout(Math.max(1, Math.round(withinMs)));
    const late = signal === undefined ? timeout : AbortSignal.any([timeout, signal]);
    while (!check()) {
      try {
        await once(this.#changes, 'change', { signal: late });
      } catch {
        return check();
      }
    }
    return true;
  }

  /**
   * Asks all processes to close their nodes, and kills those that are still running after the timeout. Returns whether none had to be
   * killed.
   */
  async stop(withinMs: number): Promise<boolean> {
    for (const running of this.#running.values()) running.isEnding = true;
    this.send('stop');
    const areGone = await this.until(() => this.#running.size === 0, withinMs);
    await this[Symbol.asyncDispose]();
    return areGone;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    process.off('exit', this.#killAll);
    this.#killAll();
    await Promise.all(Array.from(this.#running.values(), ({ exited }) => exited));
  }

  readonly #killAll = (): void => {
    for (const running of this.#running.values()) {
      running.isEnding = true;
      running.child.kill('SIGKILL');
    }
  };

  #onExit(running: Running, how: string): void {
    const { name } = running.definition;
    // Ctrl-C ends a process that is still loading, because it cannot ignore SIGINT yet.
    if (!running.isEnding && how !== 'SIGINT') this.surprises.push(`${name}: ${how}`);
    if (this.#running.get(name) === running) this.#running.delete(name);
    this.#changes.emit('change');
  }
}

/** Returns a port that is free at the moment. */
async function freePort(): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const port = randomInt(BEACON_PORTS.first, BEACON_PORTS.end);
    const server = createServer().listen(port, '127.0.0.1');
    try {
      await once(server, 'listening');
    } catch (error) {
      if (attempt === PORT_ATTEMPTS) throw error;
      continue;
    }
    await once(server.close(), 'close');
    return port;
  }
}
