import { randomInt, sleep } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import type { ReplayFrom } from '@mosaik/store';
import { LogDisk } from '@mosaik/store/simulated';
import { createDisk, createWorld, type Host } from '@mosaik/testing';
import { eachSeed, isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { type Cursor, cell, map, memory, Network, processOnce, space, stream } from '../src/index.ts';

const Payments = stream<{ account: string; amount: number }>('payments');
const Accounts = space('accounts', { balances: map<number>('balances'), cursor: cell<Cursor>('cursor') });
const NAMES = ['a', 'b', 'c'];

interface Machine {
  readonly host: Host;
  readonly log: LogDisk;
  readonly disk: ReturnType<typeof createDisk>;
}

/** Starts a node that produces payments, and processes those of all nodes. */
async function start({ host, log, disk }: Machine, resume: (from: ReplayFrom) => ReplayFrom) {
  const bootstrap = NAMES.filter((name) => name !== host.name).map((name) => `sim://${name}`);
  const node = await Network.create('demo', { transport: host.transport(), bootstrap });
  await node.store.retain(Payments, { storage: log.mount(host.runtime) });
  const accounts = await node.collections.open(Accounts, { storage: simulated(disk) });
  const replay = (from: ReplayFrom) => node.store.replay(Payments, { from: resume(from) });
  void processOnce(replay, accounts, (record, { balances }) => {
    if (record.type === 'gap') throw new Error('a payment is missing');
    const { account, amount } = record.datum;
    balances.set(account, (balances.get(account) ?? 0) + amount);
  });
  void pay(node, host);
  return { node, accounts };
}

async function pay({ streams }: Network, { runtime }: Host): Promise<void> {
  const payments = streams.producer(Payments);
  for (let count = 0; count < 20; count++) {
    await payments.send({ account: `account ${count % 5}`, amount: 1 + randomInt(runtime, 9) });
    await sleep(runtime, randomInt(runtime, 100));
  }
}

/** Returns the balances that result from the payments in all logs. */
async function balancesIn({ store }: Network): Promise<Record<string, number>> {
  const balances: Record<string, number> = {};
  for await (const record of store.replay(Payments, { minReplicas: NAMES.length }).records()) {
    if (record.type === 'caughtUp') break;
    if (record.type !== 'datum') throw new Error('a payment is missing');
    const { account, amount } = record.datum;
    balances[account] = (balances[account] ?? 0) + amount;
  }
  return balances;
}

const sumOf = (balances: Iterable<number>): number => [...balances].reduce((sum, one) => sum + one, 0);

/** Kills all nodes several times. Then compares the balances with the payments in the logs. */
async function run(seed: number, resume: (from: ReplayFrom) => ReplayFrom = (from) => from): Promise<void> {
  const world = createWorld({ seed, networkName: 'demo' });
  await world.run(async () => {
    const machines = NAMES.map((name) => {
      const host = world.host(name);
      return { host, log: new LogDisk(), disk: createDisk(host, { runtime: world.runtime }) };
    });
    const startAll = () => Promise.all(machines.map((machine) => start(machine, resume)));
    let nodes = await startAll();
    for (const mode of ['powerLoss', 'kill'] as const) {
      await world.sleep(randomInt(world.runtime, 1_500));
      for (const { host } of machines) host.crash({ mode });
      for (const { host } of machines) host.restart();
      nodes = await startAll();
    }
    await world.sleep(2_500);
    const { node, accounts } = nodes[0] as (typeof nodes)[number];
    const expected = await balancesIn(node);
    await world.until(() => sumOf(accounts.balances.values()) >= sumOf(Object.values(expected)));
    expect(Object.fromEntries(accounts.balances)).toEqual(expected);
  });
}

describe('processOnce', () => {
  it('applies each datum exactly once, although all nodes are killed several times', async () => {
    await eachSeed({ count: 1, long: 300 }, (seed) => run(seed));
  }, 3_600_000);

  it('opens few replays while another call does the work, and takes over when that stops', async () => {
    const world = createWorld({ seed: 3, networkName: 'demo' });
    await world.run(async () => {
      const transport = world.host('node').transport();
      const { streams, store, collections } = await Network.create('demo', { transport });
      await store.retain(Payments, { storage: memory() });
      const producer = streams.producer(Payments);
      const accounts = await collections.open(Accounts);
      let replays = 0;
      const replay = (from: ReplayFrom) => {
        replays++;
        return store.replay(Payments, { from });
      };
      const stops = [new AbortController(), new AbortController()];
      const calls = stops.map(({ signal }, index) =>
        processOnce(
          replay,
          accounts,
          (_, { balances }) => {
            balances.set('count', (balances.get('count') ?? 0) + 1);
            balances.set('worker', index);
          },
          { signal },
        ),
      );
      for (let count = 0; count < 200; count++) {
        await producer.send({ account: 'a', amount: 1 });
        await world.sleep(20);
      }
      expect(accounts.balances.get('count')).toBe(200);
      expect(replays).toBeLessThan(10);
      stops[accounts.balances.get('worker') as number]?.abort();
      await producer.send({ account: 'a', amount: 1 });
      await world.until(() => accounts.balances.get('count') === 201, { withinMs: 1_200 });
      for (const stop of stops) stop.abort();
      await Promise.all(calls);
    });
  });

  it('uses smaller transactions if the changes of many records are too large for one', async () => {
    const Texts = stream<number>('texts');
    const Copies = space('copies', { texts: map<string>('texts'), cursor: cell<Cursor>('cursor') });
    const world = createWorld({ seed: 2, networkName: 'demo' });
    await world.run(async () => {
      const host = world.host('node');
      const { streams, store, collections } = await Network.create('demo', { transport: host.transport() });
      await store.retain(Texts, { storage: new LogDisk().mount(host.runtime) });
      const producer = streams.producer(Texts);
      for (let count = 0; count < 20; count++) await producer.send(count);
      const copies = await collections.open(Copies);
      const processing = processOnce(
        (from) => store.replay(Texts, { from }),
        copies,
        (record, { texts }) => {
          if (record.type === 'datum') texts.set(`${record.datum}`, 'x'.repeat(300_000));
        },
      );
      await Promise.race([processing, world.until(() => copies.texts.size === 20, { withinMs: 10_000 })]);
    });
  });

  it('returns to large transactions after a few large records', async () => {
    const Sizes = stream<number>('sizes');
    const Copies = space('copies', { texts: map<string, number>('texts'), cursor: cell<Cursor>('cursor') });
    const world = createWorld({ seed: 2, networkName: 'demo' });
    await world.run(async () => {
      const host = world.host('node');
      const { streams, store, collections } = await Network.create('demo', { transport: host.transport() });
      await store.retain(Sizes, { storage: new LogDisk().mount(host.runtime) });
      await streams.producer(Sizes).sendMany([600_000, 600_000, ...Array(2_000).fill(1)]);
      const copies = await collections.open(Copies);
      const transactions = new Set<unknown>();
      const processing = processOnce(
        (from) => store.replay(Sizes, { from }),
        copies,
        (record, transaction) => {
          transactions.add(transaction);
          if (record.type === 'datum') transaction.texts.set(record.offset, 'x'.repeat(record.datum));
        },
      );
      await Promise.race([processing, world.until(() => copies.texts.size === 2_002, { withinMs: 10_000 })]);
      expect(transactions.size).toBeLessThan(400);
    });
  });

  it('resolves if its signal is aborted during a transaction, and a further call applies the rest', async () => {
    const Numbers = stream<number>('numbers');
    const Sums = space('sums', { sum: cell<number>('sum'), cursor: cell<Cursor>('cursor') });
    const world = createWorld({ seed: 2, networkName: 'demo' });
    await world.run(async () => {
      const host = world.host('node');
      const { streams, store, collections } = await Network.create('demo', { transport: host.transport() });
      await store.retain(Numbers, { storage: new LogDisk().mount(host.runtime) });
      await streams.producer(Numbers).sendMany(Array.from({ length: 200 }, () => 1));
      const sums = await collections.open(Sums);
      const add = (stop: AbortController, last: number): Promise<void> =>
        processOnce(
          (from) => store.replay(Numbers, { from }),
          sums,
          (_, { sum }) => {
            sum.set((sum.get() ?? 0) + 1);
            if (sum.get() === last) stop.abort();
          },
          { signal: stop.signal },
        );
      await add(new AbortController(), 100);
      await Promise.race([add(new AbortController(), 201), world.until(() => sums.sum.get() === 200)]);
      expect(sums.sum.get()).toBe(200);
    });
  });

  it('applies one gap for a log that was replaced while it did not run, and continues with the new log', async () => {
    const Words = stream<string>('words');
    const Journal = space('journal', { seen: map<number>('seen'), cursor: cell<Cursor>('cursor') });
    const world = createWorld({ seed: 2, networkName: 'demo' });
    await world.run(async () => {
      const node = await Network.create('demo', { transport: world.host('node').transport() });
      const journal = await node.collections.open(Journal);
      for (const word of ['first', 'second', 'third']) {
        await using _retained = await node.store.retain(Words, { storage: memory() });
        await using producer = node.streams.producer(Words);
        await producer.send(word);
        const done = new AbortController();
        const processing = processOnce(
          (from) => node.store.replay(Words, { from }),
          journal,
          (record, { seen }) => {
            const key = record.type === 'datum' ? record.datum : `gap ${record.from} to ${record.to}`;
            seen.set(key, (seen.get(key) ?? 0) + 1);
          },
          done,
        );
        const isDone = () => journal.seen.has(word) && journal.seen.size > (word === 'first' ? 0 : 2);
        await Promise.race([processing, world.until(isDone, { withinMs: 10_000 })]);
        await world.sleep(5_000);
        done.abort();
        await processing;
      }
      expect(Object.fromEntries(journal.seen)).toEqual({
        first: 1,
        second: 1,
        third: 1,
        'gap 1 to undefined': 2,
      });
    });
  });

  it('rejects when its space is closed while the stream is idle', async () => {
    const world = createWorld({ seed: 2, networkName: 'demo' });
    await world.run(async () => {
      const host = world.host('node');
      const { store, collections } = await Network.create('demo', { transport: host.transport() });
      await store.retain(Payments, { storage: new LogDisk().mount(host.runtime) });
      const accounts = await collections.open(Accounts);
      const processing = processOnce(
        (from) => store.replay(Payments, { from }),
        accounts,
        () => {},
      );
      const outcome = Promise.race([processing.catch((thrown) => thrown), world.sleep(10_000)]);
      await world.sleep(5_000);
      await accounts.close();
      expect(await outcome).toMatchObject({ code: 'ERR_CLOSED' });
    });
  });

  it.runIf(isLongSimulation)(
    'would apply data twice if it did not continue at the stored position',
    async () => {
      let mistakes = 6;
      // A log without a position is read from its start. `processOnce` would refuse an earlier position.
      const rewound = (from: ReplayFrom): ReplayFrom =>
        typeof from === 'object' && 'positions' in from
          ? { ...from, positions: from.positions.slice(1) }
          : from;
      await expect(run(1, (from) => (mistakes-- > 0 ? rewound(from) : from))).rejects.toThrow(
        /to deeply equal/,
      );
    },
  );
});

it('maxRecords sets the number of records in a transaction', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const transport = world.host('a').transport();
    await using node = await Network.create('demo', { transport });
    await node.store.retain(Payments, { storage: memory() });
    const accounts = await node.collections.open(Accounts, { consensus: { founders: 1 } });
    await node.streams.producer(Payments).sendMany(Array(1_000).fill({ account: 'a', amount: 1 }));
    const replay = (from: ReplayFrom) => node.store.replay(Payments, { from });
    await expect(processOnce(replay, accounts, () => {}, { maxRecords: 0 })).rejects.toThrow('maxRecords');
    const stop = new AbortController();
    const sizes = new Map<object, number>();
    const count = (_: unknown, transaction: object): void =>
      void sizes.set(transaction, (sizes.get(transaction) ?? 0) + 1);
    const processing = processOnce(replay, accounts, count, { maxRecords: 300, signal: stop.signal });
    await world.until(() => sumOf(sizes.values()) >= 1_000);
    expect(Math.max(...sizes.values())).toBe(300);
    stop.abort();
    await processing;
  });
});

it('processOnce rejects when the member of its space fails while the stream is idle', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const host = world.host('a');
    const disk = createDisk(host, { runtime: world.runtime });
    await using node = await Network.create('demo', { transport: host.transport() });
    await node.store.retain(Payments, { storage: memory() });
    const options = { storage: simulated(disk), consensus: { founders: 1 } };
    const accounts = await node.collections.open(Accounts, options);
    const replay = (from: ReplayFrom) => node.store.replay(Payments, { from });
    const code = processOnce(replay, accounts, () => {}).catch((error) => error.code);
    await world.sleep(1_000);
    disk.failSyncs();
    await expect(accounts.balances.set('a', 1)).rejects.toThrow();
    expect(await Promise.race([code, world.sleep(1_000)])).toBe('ERR_GROUP_FAILED');
  });
});

it.each([
  { payments: 'continue', later: 1 },
  { payments: 'have stopped', later: 0 },
])(
  'processOnce counts each record once after its space was reverted, while the payments $payments',
  async ({ later }) => {
    const world = createWorld({ seed: 1, networkName: 'demo' });
    await world.run(async () => {
      const create = (name: string) => Network.create('demo', { transport: world.host(name).transport() });
      const old = await (await create('old')).collections.open(Accounts);
      await old.cursor.set({ version: 1, stream: Payments.id, positions: [] });
      await world.sleep(100);
      const young = await create('young');
      await young.store.retain(Payments, { storage: memory() });
      const accounts = await young.collections.open(Accounts);
      const replay = (from: ReplayFrom) => young.store.replay(Payments, { from });
      void processOnce(replay, accounts, (record, { balances }) => {
        if (record.type === 'datum') balances.set('ann', (balances.get('ann') ?? 0) + record.datum.amount);
      });
      const payments = young.streams.producer(Payments);
      await payments.send({ account: 'ann', amount: 5 });
      await world.until(() => accounts.balances.get('ann') === 5);
      await young.discovery.dial('sim://old');
      await world.sleep(10_000);
      if (later > 0) await payments.send({ account: 'ann', amount: later });
      await world.sleep(10_000);
      expect([old.balances.get('ann'), old.cursor.get()?.positions[0]?.next]).toEqual([5 + later, 1 + later]);
    });
  },
);
