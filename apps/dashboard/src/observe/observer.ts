import { type Network, type PeerId, queue, stream } from 'mosaik';
import { createLog, createScope, type Scope, type StreamId, sleep, withTimeout } from 'mosaik/primitives';
import type { JobQueue } from 'mosaik/queues';
import { FailedGroups } from './failed-groups.ts';
import { History } from './history.ts';
import { Inspector } from './inspector.ts';
import type { Patch } from './patch.ts';
import { isolationOf } from './problems.ts';
import { type QueueReport, queueStateOf } from './queue-state.ts';
import { snapshotOf } from './snapshot.ts';
import type { LiveData, NamedStream, NetworkInfo, Source } from './source.ts';
import { valueText } from './value-text.ts';

const INTERVAL_MS = 1_000;
const HISTORY_MS = 10 * 60_000;
/** Minimum interval between two reports of live data, or of a queue. */
const REPORT_INTERVAL_MS = 250;
/** Time after which a queue without a quorum is opened again. */
const REOPEN_MS = 2_000;
const RETRY_TIMEOUT_MS = 10_000;
/** Maximum number of datums in a report. Further ones are only counted. */
const DATA_MAX = 25;

const log = createLog('dashboard');

export interface ObserverOptions {
  /** Whether the dashboard may change the network, such as by retrying jobs. Default false. */
  readonly mayChange?: boolean | undefined;
}

/** Observes a network as one of its members. */
export class Observer implements Source, AsyncDisposable {
  readonly info: NetworkInfo;
  readonly #network: Network;
  readonly #scope: Scope;
  readonly #inspector: Inspector;
  readonly #history = new History(HISTORY_MS);
  readonly #failedGroups = new FailedGroups();
  readonly #watchers = new Set<(patch: Patch) => void>();
  /** Peers that have failed since the last snapshot. */
  readonly #failed = new Set<PeerId>();
  /** Whether the last peer that disappeared had failed, rather than left. */
  #hasLastFailed = false;

  constructor(network: Network, { mayChange = false }: ObserverOptions = {}) {
    this.info = { network: network.name, self: network.local.peerId, mayChange };
    this.#network = network;
    this.#inspector = new Inspector(network);
    this.#scope = createScope({
      runtime: network.runtime,
      name: 'dashboard',
      onError: (error, where) => log.error('%s: %o', where, error),
    });
    this.#scope.spawn('failures', async (signal) => {
      for await (const event of network.discovery.events().subscribe({ signal })) {
        if (event.type !== 'departed') continue;
        this.#hasLastFailed = event.reason === 'dead';
        if (this.#hasLastFailed) this.#failed.add(event.peer.peer);
      }
    });
    this.#scope.spawn('inspect', async (signal) => {
      while (!signal.aborted) {
        await this.#inspector.run(signal);
        const snapshot = this.#failedGroups.addTo(snapshotOf(this.#inspector.nodes, network, this.#failed));
        const isIsolated = snapshot.peers.length === 0 && this.#hasLastFailed;
        const patch = this.#history.add(
          isIsolated ? { ...snapshot, problems: [isolationOf(this.info.self)] } : snapshot,
        );
        this.#failed.clear();
        for (const report of this.#watchers) report(patch);
        await sleep(network.runtime, INTERVAL_MS, { signal });
      }
    });
  }

  watch(onPatch: (patch: Patch) => void): Disposable {
    for (const patch of this.#history.patches()) onPatch(patch);
    this.#watchers.add(onPatch);
    return { [Symbol.dispose]: () => void this.#watchers.delete(onPatch) };
  }

  prefer(peers: readonly PeerId[]): void {
    this.#inspector.prefer(peers);
  }

  watchData({ id, name }: NamedStream, onData: (data: LiveData) => void): Disposable {
    return this.#task(`data of ${name}`, async (scope) => {
      const consumer = this.#network.streams.consumer(stream<unknown>(name, { id: id as StreamId }));
      scope.onClose(() => consumer.close());
      let count = 0;
      let datums: LiveData['datums'][number][] = [];
      scope.every(REPORT_INTERVAL_MS, () => {
        if (count > 0) onData({ count, datums });
        [count, datums] = [0, []];
      });
      for await (const record of consumer.records({ signal: scope.signal })) {
        if (record.type !== 'datum') continue;
        count++;
        if (datums.length < DATA_MAX)
          datums.push({ producer: record.producer, text: valueText(record.datum) });
      }
    });
  }

  watchQueue(name: string, onReport: (report: QueueReport) => void): Disposable {
    let reported: string | undefined;
    const report = (jobs: JobQueue<unknown, unknown>): void => {
      const { code, text: problem } = jobs.why();
      const version = code === 'noQuorum' ? undefined : jobs.version;
      const text = JSON.stringify(version ?? { problem });
      if (text !== reported) onReport(version === undefined ? { problem } : queueStateOf(jobs));
      reported = text;
    };
    return this.#task(`queue ${name}`, async ({ signal }) => {
      while (true) {
        await using jobs = await this.#openQueue(name);
        do {
          await sleep(this.#network.runtime, REPORT_INTERVAL_MS, { signal });
          report(jobs);
        } while (jobs.why().code !== 'noQuorum');
        // A copy without a quorum would keep programs that had the queue in memory from starting again.
        await jobs.close();
        await sleep(this.#network.runtime, REOPEN_MS, { signal });
      }
    });
  }

  async retry(queueName: string, job?: string): Promise<number> {
    if (!this.info.mayChange) throw new Error('The dashboard is read-only. Start it with --allow-changes.');
    const limit = { what: `reading "${queueName}"`, timeoutMs: RETRY_TIMEOUT_MS, signal: this.#scope.signal };
    await using jobs = await this.#openQueue(queueName);
    return await withTimeout(this.#network.runtime, limit, async (signal) => {
      await jobs.fresh({ signal });
      return await jobs.retry(job);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#scope.close();
  }

  #openQueue(name: string): Promise<JobQueue<unknown, unknown>> {
    const options = { mustExist: true, waitForState: false };
    return this.#network.queues.open(queue<unknown, unknown>(name), options);
  }

  /** Runs a task in a new scope until the result is disposed. */
  #task(name: string, run: (scope: Scope) => Promise<void>): Disposable {
    const scope = this.#scope.child(name);
    scope.spawn(name, () => run(scope));
    return { [Symbol.dispose]: () => void scope.close() };
  }
}
