import type { PeerId } from 'mosaik';
import { type FunctionId, groupId, type StreamId, streamId, uniqueId } from 'mosaik/primitives';
import { History } from '../../src/observe/history.ts';
import type { Patch } from '../../src/observe/patch.ts';
import type { Problem } from '../../src/observe/problems.ts';
import type { QueueState } from '../../src/observe/queue-state.ts';
import type { CallRow, EdgeRow, GroupRow, PeerRow, Snapshot } from '../../src/observe/snapshot.ts';
import type { NamedStream, Source } from '../../src/observe/source.ts';

const HOUR_MS = 3_600_000;

interface Role {
  readonly tag: string;
  readonly share: number;
  readonly rttMs: number;
  readonly produces?: readonly string[];
  readonly consumes?: readonly string[];
}

/** An exchange: gateways accept orders, matchers produce trades, and other services consume them. */
const ROLES: readonly Role[] = [
  { tag: 'gateway', share: 4, rttMs: 0.6, produces: ['orders'], consumes: ['quotes'] },
  { tag: 'matcher', share: 3, rttMs: 0.9, produces: ['trades', 'quotes'], consumes: ['orders'] },
  { tag: 'risk', share: 2, rttMs: 1.4, consumes: ['orders', 'trades'], produces: ['alerts'] },
  { tag: 'ledger', share: 3, rttMs: 4, consumes: ['trades'] },
  { tag: 'mailer', share: 2, rttMs: 11, consumes: ['alerts'] },
  { tag: 'analytics', share: 2, rttMs: 38, consumes: ['trades', 'quotes'] },
  { tag: 'archive', share: 1, rttMs: 92, consumes: ['orders', 'trades'] },
];

/** Numbers between 0 and 1 that only depend on a seed (mulberry32). */
function randomOf(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b_79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}

/** Percentiles around a median, in ms. */
function latency(random: () => number, medianMs = 1): { readonly p50Ms: number; readonly p99Ms: number } {
  const p50Ms = medianMs * (0.9 + 0.2 * random());
  return { p50Ms, p99Ms: p50Ms * (4 + 3 * random() ** 4) };
}

const peerOf = (name: string): PeerId => uniqueId(name) as string as PeerId;

interface Node extends PeerRow {
  readonly role: Role;
}

/** Creates a network of up to thousands of peers as plain data, at a time in seconds. Some of its parts have problems. */
export class Example {
  readonly #nodes: readonly Node[];
  readonly #startMs: number;

  constructor(size: number, startMs: number) {
    const random = randomOf(size);
    const slots = ROLES.flatMap((role) => Array.from({ length: role.share }, () => role));
    this.#startMs = startMs;
    this.#nodes = Array.from({ length: size }, (_, index) => {
      const role = slots[index % slots.length] as Role;
      const rttMs = Number((role.rttMs * (0.75 + 0.6 * random())).toPrecision(3));
      return {
        id: peerOf(`${role.tag} ${index}`),
        tags: [role.tag, rttMs > 30 ? 'us-east' : 'eu-west'],
        roles: [],
        rttMs,
        address: `/ip4/10.0.${index >> 8}.${index & 255}/tcp/4747`,
        startedAtMs: Math.round(startMs / 10_000) * 10_000 - Math.round(random() * 90) * HOUR_MS,
        state: 'ok',
        role,
      };
    });
  }

  snapshot(second: number): Snapshot {
    const random = randomOf(second + 7);
    const isElecting = second % 240 > 150 && second % 240 < 158;
    const nodes = this.#nodes.filter((_, index) => index !== 5 || second % 240 < 60 || second % 240 > 75);
    const streams = [...new Set(ROLES.flatMap(({ produces = [] }) => produces))].sort();
    const edges = streams.flatMap((name) => edgesOf(name, nodes, second));
    const ofStream = (stream: StreamId): readonly EdgeRow[] => edges.filter((edge) => edge.stream === stream);
    return {
      atMs: this.#startMs + second * 1000,
      peers: nodes.map(({ role: _, ...peer }) => peer),
      streams: streams.map((name) => ({
        id: streamId(name),
        name,
        producers: nodes.filter(({ role }) => role.produces?.includes(name)).map(({ id }) => id),
        consumers: [
          ...new Set(ofStream(streamId(name)).flatMap((edge) => (edge.missing ? [] : edge.consumer))),
        ],
      })),
      edges,
      groups: groupsOf(nodes, second, isElecting),
      functions: ['accounts.balance', 'quotes.latest'].map((name, at) => ({
        id: uniqueId(name) as string as FunctionId,
        name,
        handlers: nodes
          .filter(({ role }) => role.tag === ['ledger', 'matcher'][at])
          .map(({ id }) => ({
            peer: id,
            running: 1 + Math.round(random() ** 3 * 3),
            queued: 0,
            ended: 81_204 + second * 14,
            failed: at * 3,
            refused: 0,
            callsPerSecond: Math.round(14 + random() * 5),
            ...latency(random, [0.8, 3.1][at]),
          })),
        ...latency(random, [0.8, 3.1][at]),
      })),
      calls: [
        ...callsOf(nodes, { name: 'accounts.balance', caller: 'gateway', handler: 'ledger' }),
        ...callsOf(nodes, { name: 'quotes.latest', caller: 'analytics', handler: 'matcher' }),
      ],
      problems: problemsOf(nodes, edges, isElecting),
      failures: [],
    };
  }
}

/** Number of nodes that are inspected in a second. The edges of the others do not change. */
const INSPECTED = 40;

function edgesOf(name: string, nodes: readonly Node[], second: number): EdgeRow[] {
  const stream = streamId(name);
  const producers = nodes.filter(({ role }) => role.produces?.includes(name)).slice(0, 12);
  const consumers = nodes.filter(({ role }) => role.consumes?.includes(name));
  const rate = { orders: 420, trades: 180, quotes: 960, alerts: 0.4 }[name] ?? 1;
  return consumers.flatMap((consumer, index) => {
    const random = randomOf(index + Math.floor((second * INSPECTED + index) / nodes.length));
    // Each consumer of a large network subscribes to some of the producers.
    const chosen = producers.filter((_, at) => nodes.length < 40 || (at + index) % 6 === 0);
    return chosen.map((producer) => {
      const isRefused = name === 'trades' && consumer.role.tag === 'archive';
      const datums = isRefused ? 0 : rate * (0.9 + 0.2 * random());
      const row = {
        id: [stream, producer.id, consumer.id].map((id) => id.slice(0, 10)).join(' '),
        stream,
        producer: producer.id,
        consumer: consumer.id,
        datumsPerSecond: Number(datums.toPrecision(3)),
        bytesPerSecond: Number((datums * 164).toPrecision(3)),
        lagDatums: consumer.role.tag === 'archive' && !isRefused ? Math.round(random() * 90) : 0,
      };
      return isRefused
        ? { ...row, missing: 'refused with 10403: acceptIf of the producer rejects this consumer' }
        : row;
    });
  });
}

function callsOf(
  nodes: readonly Node[],
  { name, ...tags }: { readonly name: string; readonly caller: string; readonly handler: string },
): CallRow[] {
  const [callers, handlers] = [tags.caller, tags.handler].map((tag) =>
    nodes.filter(({ role }) => role.tag === tag).slice(0, 8),
  ) as [Node[], Node[]];
  return callers.flatMap(({ id: caller }, at) =>
    handlers.map(({ id: handler }) => ({
      id: [name, caller, handler].map((id) => id.slice(0, 10)).join(' '),
      function: uniqueId(name) as string as FunctionId,
      caller,
      handler,
      callsPerSecond: 4 + at,
      errors: at,
    })),
  );
}

function groupsOf(nodes: readonly Node[], second: number, isElecting: boolean): GroupRow[] {
  const random = randomOf(second + 11);
  const kinds = [
    { kind: 'group', name: 'order-book', tag: 'matcher', perSecond: 420 },
    { kind: 'map', name: 'accounts', tag: 'ledger', perSecond: 181 },
    { kind: 'map', name: 'settings', tag: 'gateway', perSecond: 0 },
    { kind: 'queue', name: 'emails', tag: 'mailer', perSecond: 2 },
  ];
  return kinds.map(({ kind, name, tag, perSecond }, at) => {
    const members = nodes.filter(({ role }) => role.tag === tag).slice(0, 5);
    const elections = name === 'accounts' ? Math.floor((second + 82) / 240) : 0;
    const leader = members[elections % members.length]?.id;
    const hasLeader = !(isElecting && name === 'accounts') && leader !== undefined;
    const committed = 182_400 + second * perSecond;
    return {
      id: groupId(name),
      name,
      kind,
      ...(hasLeader ? { leader } : {}),
      term: 4 + at + elections,
      committed,
      ...(perSecond > 0 && hasLeader ? latency(random, 1.4) : {}),
      durability: [at === 2 ? 'memory' : 'fsync'],
      members: members.map(({ id }, index) => {
        const lag = index === 2 && perSecond > 100 ? Math.round(30 + 12 * random()) : 0;
        return { peer: id, role: id === leader ? 'leader' : 'voter', applied: committed - lag, lag };
      }),
    };
  });
}

function problemsOf(nodes: readonly Node[], edges: readonly EdgeRow[], isElecting: boolean): Problem[] {
  const missing = edges.find((edge) => edge.missing !== undefined);
  const ledger = nodes.find(({ role }) => role.tag === 'ledger');
  return [
    ...(isElecting && ledger !== undefined
      ? [
          {
            id: 'group accounts',
            severity: 'error' as const,
            kind: 'group' as const,
            subject: groupId('accounts'),
            peer: ledger.id,
            reason: 'an election is running, as the leader does not answer',
            remedy: 'Wait a few seconds. If it continues, start more members.',
          },
        ]
      : []),
    ...(missing === undefined
      ? []
      : [
          {
            id: 'consumer trades',
            severity: 'error' as const,
            kind: 'stream' as const,
            subject: missing.stream,
            peer: missing.consumer,
            reason: `no producer accepts this consumer: ${missing.missing}`,
            remedy: 'Check the tags, roles and tickets of the consumer.',
          },
        ]),
  ];
}

/** Serves an example network, whose time passes by `tick()`. */
export class ExampleSource implements Source {
  readonly info: Source['info'];
  readonly retried: string[] = [];
  readonly #example: Example;
  readonly #history = new History(10 * 60_000);
  readonly #watchers = new Set<(patch: Patch) => void>();
  #second = 0;

  constructor(size: number, { seconds = 600, mayChange = false } = {}) {
    this.info = { network: 'exchange', self: peerOf('dashboard'), mayChange };
    this.#example = new Example(size, Date.now() - seconds * 1000);
    for (let second = 0; second < seconds; second++) this.tick();
  }

  tick(snapshot?: Snapshot): void {
    const patch = this.#history.add(snapshot ?? this.#example.snapshot(this.#second++));
    for (const report of this.#watchers) report(patch);
  }

  watch(onPatch: (patch: Patch) => void): Disposable {
    for (const patch of this.#history.patches()) onPatch(patch);
    this.#watchers.add(onPatch);
    return { [Symbol.dispose]: () => void this.#watchers.delete(onPatch) };
  }

  prefer(): void {}

  watchData({ name }: NamedStream, onData: Parameters<Source['watchData']>[1]): Disposable {
    const { streams } = this.#history.newest;
    const producer = streams.find((stream) => stream.name === name)?.producers[0] ?? this.info.self;
    const report = (): void => {
      const datums = [17, 18, 19].map((id) => ({
        producer,
        text: JSON.stringify({
          id: id + this.#second * 420,
          symbol: 'ACME',
          side: id % 2 ? 'buy' : 'sell',
          price: 101.5 + id / 10,
          stream: name,
        }),
      }));
      onData({ count: 105, datums });
    };
    report();
    const timer = setInterval(report, 250);
    return { [Symbol.dispose]: () => clearInterval(timer) };
  }

  watchQueue(_name: string, onState: (state: QueueState) => void): Disposable {
    const { peers } = this.#history.newest;
    const worker = peers.find(({ tags }) => tags.includes('mailer'));
    const failed = [1, 2, 3]
      .map((at) => `receipt-${8_140 + at}`)
      .filter((id) => !this.retried.includes(id))
      .map((id) => ({
        id,
        data: JSON.stringify({ to: 'ann@example.org', template: 'receipt', order: id }),
        error: '550 mailbox <ann@example.org> unavailable',
        attempt: 5,
        sinceMs: Date.now() - 420_000,
      }));
    onState({
      counts: { waiting: 12, delayed: 3, active: 2, completed: 48_210, failed: failed.length },
      isPaused: false,
      workers: worker === undefined ? [] : [{ peer: worker.id, concurrency: 10, active: 2 }],
      failed,
    });
    return { [Symbol.dispose]: () => {} };
  }

  async retry(_queue: string, job = 'all'): Promise<number> {
    this.retried.push(job);
    return 1;
  }
}
