import type { PeerInfo, TicketRules } from '@mosaik/discovery';
import {
  Closable,
  createWatch,
  plural,
  type Runtime,
  type Scope,
  type StreamId,
  toError,
} from '@mosaik/primitives';
import type { Block, Epoch, StreamDefinition, Why } from '@mosaik/streams';
import type { StoreContext } from '../context.ts';
import { Replicas } from '../fetch/replicas.ts';
import type {
  Durability,
  LogExtent,
  LogIdentity,
  LogStore,
  Retention,
  StoreLog,
} from '../log/log-storage.ts';
import type { Served } from '../serve/admitted-links.ts';
import { Replication } from '../serve/replication.ts';
import { ServedLog } from '../serve/served-log.ts';
import { Trimmer } from '../serve/trimmer.ts';
import { storeIdOf } from '../wire/protocol.ts';
import { untilWritable } from './disk-probe.ts';
import { Mirror } from './mirror.ts';
import { OwnJournal } from './own-journal.ts';
import type { Retained, RetainedLog, RetainedStats } from './retained.ts';

/** Time after which a mirror leaves out data that only a busy replica may have. While it waits, it copies no newer data of that log. */
const MIRROR_BUSY_MS_MAX = 300_000;

/** The options of `retain` with defaults applied. */
export interface RetainSettings {
  readonly storage: LogStore;
  readonly name: string;
  readonly retention: Retention;
  readonly acceptIf: (peer: PeerInfo) => boolean;
  /** Rules for the tickets of readers. */
  readonly ticketRules: readonly TicketRules[];
  readonly isMirror: boolean;
  readonly isOwn: boolean;
  /** Number of machines that must have a datum on disk, including this one. */
  readonly replicas: number;
}

/** A stream that this node retains: its own log and the mirrored ones. */
export class RetainedNode extends Closable implements Retained, Served {
  readonly definition: StreamDefinition<never, unknown>;
  readonly settings: RetainSettings;
  readonly #scope: Scope;
  readonly #context: StoreContext;
  readonly #onClosing: () => void;
  readonly #trimmers: Trimmer[] = [];
  #own: ServedLog | undefined;
  #journal: Disposable | undefined;
  #mirror: Mirror | undefined;
  #datums = 0;
  #bytes = 0;
  #gaps = 0;

  constructor(options: {
    readonly definition: StreamDefinition<never, unknown>;
    readonly settings: RetainSettings;
    readonly scope: Scope;
    readonly context: StoreContext;
    readonly onClosing: () => void;
  }) {
    super();
    this.definition = options.definition;
    this.settings = options.settings;
    this.#scope = options.scope;
    this.#context = options.context;
    this.#onClosing = options.onClosing;
  }

  readonly #wallNow = (): number => this.#context.discovery.wallNow();

  readonly #onTrimFailed = ({ message }: Error): void =>
    this.#context.alert(
      `trim ${this.stream}`,
      'this node cannot remove old data of the stream "%s", and tries again: %s',
      this.name,
      message,
    );

  get stream(): StreamId {
    return this.definition.id;
  }

  get name(): string {
    return this.settings.name;
  }

  get durability(): Durability {
    return this.settings.storage.durability;
  }

  get acceptIf(): (peer: PeerInfo) => boolean {
    return this.settings.acceptIf;
  }

  get ticketRules(): readonly TicketRules[] {
    return this.settings.ticketRules;
  }

  get own(): LogIdentity | undefined {
    return this.#own?.identity;
  }

  get servedLogs(): readonly ServedLog[] {
    const copies = this.#mirror?.copies.map(({ log }) => log) ?? [];
    return this.#own === undefined ? copies : [this.#own, ...copies];
  }

  get reopened(): Promise<unknown> | undefined {
    return this.#mirror?.reopened;
  }

  servedLog(identity: Pick<LogIdentity, 'producer' | 'log'>): ServedLog | undefined {
    const isOwn = identity.producer === this.own?.producer && identity.log === this.own.log;
    return isOwn ? this.#own : this.#mirror?.copyOf(identity)?.log;
  }

  /** Which mirrors have the data of this node. Undefined if `send` does not wait for them. */
  get replication(): Replication | undefined {
    return this.#own?.replication;
  }

  get logs(): readonly RetainedLog[] {
    const copies = this.#mirror?.copies ?? [];
    const views = copies.map(({ log, state }) => viewOf(log, state));
    return this.#own === undefined
      ? views
      : [viewOf(this.#own, this.#own.failure?.message ?? 'retained'), ...views];
  }

  get stats(): RetainedStats {
    return { datums: this.#datums, bytes: this.#bytes, gaps: this.#gaps };
  }

  /** Opens the logs. The stream is advertised in the catalog when they are ready. */
  async open(): Promise<void> {
    const { definition, settings } = this;
    if (settings.isOwn) await this.#openOwn();
    if (settings.isMirror) await this.#openMirror();
    const { name } = settings;
    const id = storeIdOf(definition.id);
    const advertised = this.#context.discovery.advertise({ kind: 'store', id, name });
    this.#scope.onClose(() => advertised[Symbol.dispose]());
  }

  async trim(): Promise<void> {
    const ofCopies = this.#mirror?.copies.map(({ trimmer }) => trimmer) ?? [];
    for (const trimmer of [...this.#trimmers, ...ofCopies]) await trimmer.trim();
  }

  why(): Why {
    const { servedLogs: logs, replication } = this;
    const failure = logs.find((log) => log.failure !== undefined)?.failure;
    const { needed = 0, connected = 0 } = replication?.counts ?? {};
    const facts = { logs: logs.length, mirrorsNeeded: needed, mirrorsConnected: connected };
    if (failure !== undefined)
      return { isOnline: false, text: `cannot store data: ${failure.message}`, facts };
    const problem = logs.find(({ stall }) => stall)?.stall ?? this.#mirror?.obstacle;
    if (problem !== undefined) return { isOnline: false, text: problem, facts };
    const obstacle = logs.find((log) => log.contradiction)?.contradiction ?? replication?.obstacle;
    if (obstacle !== undefined) return { isOnline: connected >= needed, text: obstacle, facts };
    const stored = `stores ${plural(logs.length, 'log')}`;
    const mirrors = replication === undefined ? '' : `, with ${plural(connected, 'mirror')} connected`;
    return { isOnline: true, text: `${stored}${mirrors}`, facts };
  }

  protected override onClose(): Promise<void> {
    this.#onClosing();
    return this.#scope.close();
  }

  async #openOwn(): Promise<void> {
    const { settings } = this;
    const storage = await this.#openStorage();
    const log = new ServedLog(storage, {
      runtime: this.#scope.runtime,
      isOwn: true,
      openedAtMs: this.#scope.runtime.now(),
      retention: settings.retention,
      tails: this.#context.tails,
      replication: settings.replicas > 1 ? this.#replicate(storage.extent) : undefined,
      onFailed: () => {
        if (!this.#scope.isClosing)
          this.#scope.spawn('open the log again', (signal) => this.#resume(log, signal));
      },
    });
    this.#scope.onClose(() => log.close());
    const trimming = { scope: this.#scope, wallNow: this.#wallNow, onFailed: this.#onTrimFailed };
    this.#trimmers.push(new Trimmer(log, settings.retention, trimming));
    this.#keepIn(log);
    this.#scope.onClose(() => this.#journal?.[Symbol.dispose]());
    this.#own = log;
  }

  #replicate({ next }: LogExtent): Replication {
    const { discovery, machineOf } = this.#context;
    const verdicts = createWatch(0);
    const tickets = discovery.checkTickets(this.definition.producersNeed, () =>
      verdicts.update((count) => count + 1),
    );
    this.#scope.onClose(() => tickets[Symbol.dispose]());
    return new Replication({
      scope: this.#scope,
      replicas: this.settings.replicas,
      next,
      machineOf: (peer) => {
        const mirror = discovery.catalog.get(peer);
        // Replays would not read from a mirror without the tickets.
        const isUsed = mirror !== undefined && tickets.refusalOf(mirror) === undefined;
        return isUsed ? machineOf(mirror) : undefined;
      },
      watch: (peer, listener) => {
        const ends = [verdicts.subscribe(listener), discovery.watchPeers(peer, listener)];
        return () => {
          for (const end of ends) end();
        };
      },
    });
  }

  #openStorage(): Promise<StoreLog> {
    const { reach } = this.#context;
    return this.settings.storage.openOwn(this.definition.id, reach.self, () => newLog(reach.runtime));
  }

  /** Makes the log the journal of the producer, which continues where the log ends. */
  #keepIn(log: ServedLog): void {
    const { streams } = this.#context;
    this.#journal?.[Symbol.dispose]();
    this.#journal = streams.journal(
      this.definition,
      new OwnJournal(log, {
        wallNow: this.#wallNow,
        onRetained: (block) => this.#onRetained(block),
        onAhead: (aheadMs) => this.#reportAhead(aheadMs),
      }),
    );
  }

  #reportAhead(aheadMs: number): void {
    this.#context.alert(
      `ahead ${this.stream}`,
      'the log of "%s" has data from %d s in the future, so a clock is or was wrong. New data gets the same time until then, and replays with `since` return too much',
      this.name,
      Math.round(aheadMs / 1_000),
    );
  }

  /** Tries to open the log again after a write error. Until then all data is rejected. */
  async #resume(log: ServedLog, signal: AbortSignal): Promise<void> {
    const { storage, name } = this.settings;
    const { reach, log: messages } = this.#context;
    messages.alert(
      'the stream %s cannot be retained now, and send() refuses its data: %s',
      name,
      log.failure?.message,
    );
    while (!signal.aborted) {
      // Without room the next datum would fail, and the consumers would be disconnected again.
      await untilWritable(storage, reach.runtime, signal);
      try {
        await log.storage.close();
        log.resume(await this.#openStorage());
        this.#keepIn(log);
        return;
      } catch (thrown) {
        messages('%s still cannot be retained: %s', name, toError(thrown).message);
      }
    }
  }

  async #openMirror(): Promise<void> {
    const { definition, settings } = this;
    const { reach, discovery, log, onMisbehaviour } = this.#context;
    const { storage, retention } = settings;
    const replicas = new Replicas({
      scope: this.#scope.child('replicas'),
      reach,
      discovery,
      stream: definition.id,
      store: storeIdOf(definition.id),
      ticketRules: definition.producersNeed,
      includesSelf: () => false,
      pendingCatalog: () => discovery.pendingCatalog,
      sinceMs: undefined,
      maxBusyMs: MIRROR_BUSY_MS_MAX,
    });
    this.#mirror = new Mirror({
      scope: this.#scope.child('mirror'),
      stream: definition.id,
      name: definition.name,
      reach,
      replicas,
      storage,
      retention,
      tails: this.#context.tails,
      wallNow: this.#wallNow,
      own: this.own,
      log,
      onRetained: (block) => this.#onRetained(block),
      onGap: () => {
        this.#gaps++;
        this.#context.metrics.gap();
      },
      onTrimFailed: this.#onTrimFailed,
      onMisbehaviour,
    });
    const listed = await storage.list(definition.id);
    // A node that only mirrors may have a log that was created as an own one, such as in a copy of the producer's files.
    await this.#mirror.open(listed.filter(({ isOwn }) => !isOwn || !settings.isOwn));
  }

  #onRetained({ count, bytes }: Pick<Block, 'count' | 'bytes'>): void {
    this.#datums += count;
    this.#bytes += bytes.length;
    this.#context.metrics.retained(count, bytes.length);
  }
}

function viewOf({ identity, isOwn, extent }: ServedLog, state: string): RetainedLog {
  return { identity, isOwn, extent, state };
}

function newLog(runtime: Pick<Runtime, 'randomBytes'>): Epoch {
  return Array.from(runtime.randomBytes(8), (byte) => byte.toString(16).padStart(2, '0')).join('') as Epoch;
}
