import { createWorld, type World } from '@mosaik/testing';
import { fn, machine, map, Network, queue, stream } from 'mosaik';
import { expect, it } from 'vitest';
import { Observer, type ObserverOptions, type QueueState } from '../src/index.ts';
import { applyPatch, EMPTY } from '../src/observe/patch.ts';
import type { Snapshot } from '../src/observe/snapshot.ts';
import { type Change, ChangeLog } from '../src/page/model/changes.ts';

const Prices = stream<number>('prices');
const Emails = queue<string>('emails');

interface Parts {
  readonly world: World;
  readonly one: Network;
  readonly two: Network;
  readonly observer: Observer;
  readonly shown: () => Snapshot;
  readonly changes: () => readonly Change[];
  readonly until: (isMet: () => boolean) => Promise<void>;
}

/** Runs `body` with two nodes of a simulated network, and an observer on a third one. */
async function observed(options: ObserverOptions, body: (parts: Parts) => Promise<void>): Promise<void> {
  const world = createWorld({ seed: 11, networkName: 'demo' });
  await world.run(async () => {
    const start = (name: string): Promise<Network> => {
      const transport = world.host(name).transport();
      return Network.create('demo', { transport, bootstrap: ['sim://one'], tags: [name] });
    };
    const [one, two, own] = [await start('one'), await start('two'), await start('dashboard')];
    const observer = new Observer(own, options);
    let snapshot = EMPTY;
    const log = new ChangeLog();
    observer.watch((patch) => {
      const before = snapshot;
      snapshot = applyPatch(before, patch);
      log.add(before, snapshot);
    });
    await body({
      world,
      one,
      two,
      observer,
      shown: () => snapshot,
      changes: () => log.changes,
      until: (isMet) => world.until(isMet),
    });
    await observer[Symbol.asyncDispose]();
    await Promise.all([own, one, two].map((node) => node.close()));
  });
  expect(world.errors).toEqual([]);
}

it('reports peers, streams with their rates, collections and functions', () =>
  observed({}, async ({ one, two, shown, until }) => {
    const producer = one.streams.producer(Prices);
    two.streams.consumer(Prices);
    const Double = fn<number, number>('double');
    one.functions.handler(Double, (value) => value * 2);
    const double = two.functions.caller(Double);
    await one.collections.open(map<number>('scores'));
    await producer.when().subscribed().wait();
    const send = (): void => {
      producer.trySend(1);
      void double(1);
      timer = one.runtime.setTimer(100, send);
    };
    let timer = one.runtime.setTimer(0, send);
    await until(() => (shown().edges[0]?.datumsPerSecond ?? 0) > 8);
    await until(() => (shown().calls[0]?.callsPerSecond ?? 0) > 8);
    timer.cancel();
    await until(() => shown().groups[0]?.leader !== undefined && shown().functions.length === 1);
    const [first, second] = [one.local.peerId, two.local.peerId];
    expect(shown()).toMatchObject({
      streams: [{ name: 'prices', producers: [first], consumers: [second] }],
      edges: [{ producer: first, consumer: second }],
      groups: [{ name: 'scores', kind: 'map', leader: first }],
      functions: [{ name: 'double', handlers: [{ peer: first }] }],
      calls: [{ caller: second, handler: first, errors: 0 }],
      problems: [],
    });
    expect(
      shown()
        .peers.map(({ tags }) => tags[0])
        .sort(),
    ).toEqual(['one', 'two']);
  }));

it('reports percentiles of calls and commits', () =>
  observed({}, async ({ world, one, two, shown, until }) => {
    const Slow = fn<number, number>('slow');
    one.functions.handler(Slow, async (value) => {
      await world.sleep(30);
      return value;
    });
    const slow = two.functions.caller(Slow);
    const scores = await two.collections.open(map<number>('scores'));
    await until(() => shown().functions.length === 1 && shown().groups.length === 1);
    await Promise.all([slow(1), scores.set('ann', 1)]);
    await until(() => shown().functions[0]?.p99Ms !== undefined && shown().groups[0]?.p99Ms !== undefined);
    const [{ p50Ms, p99Ms } = {}] = shown().functions;
    // The buckets of the histogram end at 25 and 50 ms.
    expect([p50Ms, p99Ms]).toEqual([37.5, 49.8]);
    // Without further calls, there are no new durations.
    await until(() => shown().functions[0]?.p99Ms === undefined);
  }));

it('reports why a consumer gets no data, with a remedy, and that a peer left', () =>
  observed({}, async ({ one, two, shown, changes, until }) => {
    one.streams.producer(Prices, { acceptIf: (peer) => peer.hasTag('trusted') });
    two.streams.consumer(Prices);
    await until(() => shown().edges.some(({ missing }) => missing?.includes('acceptIf')));
    expect(shown().problems).toContainEqual(
      expect.objectContaining({
        severity: 'error',
        peer: two.local.peerId,
        remedy: expect.stringContaining('tags'),
      }),
    );
    await until(() => changes().some(({ type }) => type === 'problem'));
    await two.close();
    await until(() => shown().peers.length === 1);
    // The problem ended because its consumer left, so it is not reported as solved.
    expect(changes().filter(({ type }) => type !== 'joined')).toMatchObject([
      { type: 'left', subject: two.local.peerId },
      { type: 'problem', name: 'prices' },
      { type: 'problem', name: 'prices' },
    ]);
  }));

it('reports calls without a handler', () =>
  observed({}, async ({ one, two, shown, until }) => {
    const Double = fn<number, number>('double');
    const call = one.functions.caller(Double)(2);
    await until(() => shown().problems.length > 0);
    expect(shown().problems).toMatchObject([
      { kind: 'function', subject: 'double', peer: one.local.peerId, severity: 'error' },
    ]);
    two.functions.handler(Double, (value) => value * 2);
    expect(await call).toBe(4);
    await until(() => shown().problems.length === 0);
  }));

it('reports a missing voter once, as a notice', () =>
  observed({}, async ({ world, one, two, shown, until }) => {
    const transport = world.host('three').transport();
    const three = await Network.create('demo', { transport, bootstrap: ['sim://one'] });
    await Promise.all([one, two, three].map((node) => node.collections.open(map<number>('scores'))));
    await until(() => shown().groups[0]?.members.filter(({ role }) => role === 'voter').length === 2);
    await until(() => shown().problems.length === 0);
    world.hosts.find(({ name }) => name === 'three')?.crash();
    await until(() => shown().peers.length === 2 && shown().problems.length > 0);
    expect(shown().problems).toMatchObject([{ kind: 'group', severity: 'notice' }]);
  }));

it('shows a group whose only member has failed', () =>
  observed({}, async ({ world, one, shown, until }) => {
    const Asynchronous = machine({ signature: 'test', initial: () => ({}), apply: async (_, __: null) => 1 });
    const group = await one.groups.join({ key: 'test', machine: Asynchronous, consensus: { founders: 1 } });
    await expect(group.execute(null)).rejects.toThrow();
    await until(() => shown().problems.some(({ kind }) => kind === 'group'));
    await world.sleep(10_000);
    expect(shown().groups).toMatchObject([{ members: [{ peer: one.local.peerId }] }]);
  }));

it('reports a crash as a single change', () =>
  observed({}, async ({ world, two, shown, changes, until }) => {
    two.streams.producer(Prices);
    await until(() => changes().some(({ type }) => type === 'problem'));
    const earlier = changes();
    world.hosts.find(({ name }) => name === 'two')?.crash();
    await until(() => shown().peers.length === 1);
    await world.sleep(10_000);
    expect(changes()).toEqual([
      expect.objectContaining({ type: 'failed', subject: two.local.peerId }),
      ...earlier,
    ]);
  }));

it('reports as a problem that all nodes have failed, but not that they have left', () =>
  observed({}, async ({ world, one, two, shown, changes, until }) => {
    const start = (name: string) =>
      Network.create('demo', { transport: world.host(name).transport(), bootstrap: ['sim://dashboard'] });
    await until(() => shown().peers.length === 2);
    await Promise.all([one.close(), two.close()]);
    await until(() => shown().peers.length === 0);
    expect(shown().problems).toEqual([]);
    await Promise.all([start('three'), start('four')]);
    await until(() => shown().peers.length === 2);
    for (const host of world.hosts) if (host.name === 'three' || host.name === 'four') host.crash();
    await until(() => shown().peers.length === 0);
    await until(() => shown().problems.length > 0);
    expect(shown().problems).toMatchObject([
      { severity: 'error', kind: 'peer', reason: 'the connection to all nodes was lost' },
    ]);
    await until(() => changes()[0]?.type === 'problem');
    const five = await start('five');
    await until(() => shown().peers.length === 1 && shown().problems.length === 0);
    await five.close();
  }));

it('shows the data of a stream, and failed jobs of a queue', () =>
  observed({ mayChange: true }, async ({ one, observer, until }) => {
    const texts: string[] = [];
    using _ = observer.watchData(Prices, ({ datums }) => texts.push(...datums.map(({ text }) => text)));
    await one.streams.producer(Prices).send(42);
    await until(() => texts.length > 0);
    expect(texts).toEqual(['42']);

    const emails = await one.queues.open(Emails);
    await emails.add('hello', { id: 'welcome' });
    let isBroken = true;
    emails.work(async () => {
      if (isBroken) throw new Error('mailbox unavailable');
    }, {});
    let state: QueueState | undefined;
    using __ = observer.watchQueue('emails', (report) => {
      if (!('problem' in report)) state = report;
    });
    await until(() => state?.counts.failed === 1);
    expect(state?.failed).toMatchObject([{ id: 'welcome', error: 'mailbox unavailable' }]);
    isBroken = false;
    expect(await observer.retry('emails', 'welcome')).toBe(1);
    await until(() => state?.counts.completed === 1);
  }));

it('does not retry jobs unless changes are allowed', () =>
  observed({}, async ({ observer }) => {
    await expect(observer.retry('emails')).rejects.toThrow('--allow-changes');
  }));

it('does not keep the only program of a queue in memory from starting again', () =>
  observed({}, async ({ one, two, observer, until }) => {
    const first = await one.queues.open(Emails);
    await first.addAll([{ data: 'a' }, { data: 'b' }]);
    let waiting: number | undefined;
    using _ = observer.watchQueue('emails', (report) => {
      waiting = 'problem' in report ? undefined : report.counts.waiting;
    });
    await until(() => waiting === 2);
    await first.close();
    await until(() => waiting === undefined);
    await (await two.queues.open(Emails)).add('c');
    await until(() => waiting === 1);
  }));

it('does not keep a queue in memory from starting again if its programs end one after the other', () =>
  observed({}, async ({ world, two, observer, until }) => {
    const hosts = ['a', 'b', 'c'].map((name) => world.host(name));
    for (const host of hosts) {
      const node = await Network.create('demo', { transport: host.transport(), bootstrap: ['sim://one'] });
      await (await node.queues.open(Emails)).add(host.name);
    }
    let waiting: number | undefined;
    using _ = observer.watchQueue('emails', (report) => {
      waiting = 'problem' in report ? undefined : report.counts.waiting;
    });
    await until(() => waiting === 3);
    for (const host of hosts.toReversed()) {
      await world.sleep(10_000);
      host.crash();
    }
    await world.sleep(20_000);
    void (await two.queues.open(Emails, { waitForState: false })).add('d').catch(() => {});
    await until(() => waiting === 1);
  }));

it('reports a collection whose last member has failed, but not one that was closed', () =>
  observed({}, async ({ world, one, shown, until }) => {
    const three = await Network.create('demo', {
      transport: world.host('three').transport(),
      bootstrap: ['sim://one'],
    });
    await three.collections.open(map<number>('scores'));
    const closed = await one.collections.open(map<number>('closed'));
    const names = (): string[] =>
      shown()
        .groups.map(({ name }) => name)
        .sort();
    await until(() => names().join() === 'closed,scores');
    await closed.close();
    world.hosts.find(({ name }) => name === 'three')?.crash();
    await until(() => shown().peers.length === 2);
    await world.sleep(60_000);
    expect(shown().groups).toMatchObject([{ name: 'scores', members: [] }]);
    expect(shown().problems).toMatchObject([
      { severity: 'error', reason: expect.stringContaining('last member') },
    ]);
    await world.sleep(10 * 60_000);
    expect(shown()).toMatchObject({ groups: [], problems: [] });
  }));
