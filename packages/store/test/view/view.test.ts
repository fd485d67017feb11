import { decodeCbor, deriveId, runAtOnce, yieldNow } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { createWorld } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import {
  LogStorageError,
  type LogStore,
  memory,
  type View,
  type ViewEvent,
  type ViewOptions,
} from '../../src/index.ts';
import { decodeSaved, readSnapshot } from '../../src/view/snapshot.ts';
import { LogDisk } from '../simulated-disk.ts';
import { addressOf, inWorld, type Node, range, restart, startNode, startNodes } from '../support/cluster.ts';

const Deposits = stream<{ account: string; amount: number }>('deposits');

type Balances = Record<string, number>;

const balances: ViewOptions<Balances, { account: string; amount: number }> = {
  name: 'balances',
  version: 1,
  initial: () => ({}),
  apply: (state, { account, amount }) => {
    state[account] = (state[account] ?? 0) + amount;
    return state;
  },
  snapshotEvery: 100,
};

/** Retains the stream and sends `count` deposits of 1 to ten accounts. */
async function deposit(node: Node, count: number): Promise<void> {
  const producer = node.streams.producer(Deposits);
  for (const n of range(0, count)) await producer.send({ account: `a${n % 10}`, amount: 1 });
}

function eventsOf(view: View<unknown>): ViewEvent[] {
  const events: ViewEvent[] = [];
  const subscription = view.events.subscribe();
  void (async () => {
    for await (const event of subscription) if (event.type !== 'lagged') events.push(event);
  })();
  return events;
}

const evenly = (count: number): Balances =>
  Object.fromEntries(range(0, 10).map((n) => [`a${n}`, count / 10]));

/** The methods of a store, as an object that can be spread. */
function bound(store: LogStore): LogStore {
  return {
    durability: store.durability,
    openOwn: (...args) => store.openOwn(...args),
    openMirror: (identity) => store.openMirror(identity),
    list: (id) => store.list(id),
    remove: (identity) => store.remove(identity),
    loadSnapshot: (view) => store.loadSnapshot(view),
    saveSnapshot: (view, snapshot) => store.saveSnapshot(view, snapshot),
    close: () => store.close(),
  };
}

describe('a view', () => {
  it('is a view of past and future data', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Deposits, { storage: memory() });
      await deposit(producerNode, 1_000);
      const view = consumerNode.store.view(Deposits, balances);
      await view.when().caughtUp();
      expect(view.state).toEqual(evenly(1_000));
      expect(view.offset).toBe(1_000);
      const seen: number[] = [];
      void (async () => {
        for await (const state of view.changes()) seen.push(state['a0'] ?? 0);
      })();
      await deposit(producerNode, 100);
      await view.when().reaches(1_100);
      expect(view.state).toEqual(evenly(1_100));
      await world.sleep(1);
      expect(seen.at(-1)).toBe(110);
      expect(view.stats).toMatchObject({ applied: 1_100, gaps: 0, restored: 0 });
    });
  });

  it('notifies its subscribers once for many batches of a backlog, and after the last one', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { node } = await startNodes(world, 'node');
      await node.store.retain(Deposits, { storage: memory() });
      const view = node.store.view(Deposits, { ...balances, snapshotEvery: 100_000 });
      await view.when().caughtUp();
      const seen: number[] = [];
      void (async () => {
        for await (const state of view.changes()) seen.push(state['a0'] ?? 0);
      })();
      await node.streams.producer(Deposits).sendMany(Array(8_192).fill({ account: 'a0', amount: 1 }));
      await view.when().reaches(8_192);
      await world.sleep(1);
      expect(seen.at(-1)).toBe(8_192);
      expect(seen.length).toBeLessThan(32);
    });
  });

  it('adopts the newest snapshot of another node, and applies only later data', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      await producerNode.store.retain(Deposits, { storage: memory() });
      await deposit(producerNode, 1_050);
      const first = firstConsumerNode.store.view(Deposits, balances);
      await first.when().reaches(1_050);
      await deposit(producerNode, 40);
      await first.when().reaches(1_090);
      const second = secondConsumerNode.store.view(Deposits, balances);
      await second.when().reaches(first.cursor);
      expect(second.state).toEqual(first.state);
      expect(second.stats.restored).toBeGreaterThanOrEqual(1_000);
      expect(second.stats.restored + second.stats.applied).toBe(1_090);
    });
  });

  it('adopts nothing from another version', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      await producerNode.store.retain(Deposits, { storage: memory() });
      await deposit(producerNode, 500);
      await firstConsumerNode.store.view(Deposits, balances).when().reaches(500);
      const doubled = secondConsumerNode.store.view(Deposits, {
        ...balances,
        version: 2,
        apply: (state, { account, amount }) => ({ ...state, [account]: (state[account] ?? 0) + 2 * amount }),
      });
      await doubled.when().reaches(500);
      expect(doubled.state).toEqual(evenly(1_000));
      expect(doubled.stats).toMatchObject({ restored: 0, applied: 500 });
    });
  });

  it('continues after a restart of its process, and starts again when its version has changed', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const disk = new LogDisk();
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Deposits, { storage: memory() });
      await deposit(producerNode, 1_000);
      const view = consumerNode.store.view(Deposits, {
        ...balances,
        storage: disk.mount(consumerNode.host.runtime),
      });
      await view.when().caughtUp();
      await world.sleep(100);
      let node = await restart(consumerNode, producerNode);
      await deposit(producerNode, 30);
      const again = node.store.view(Deposits, { ...balances, storage: disk.mount(node.host.runtime) });
      await again.when().reaches(1_030);
      expect(again.state).toEqual(evenly(1_030));
      expect(again.stats).toMatchObject({ restored: 1_000, applied: 30 });
      await again.close();
      node = await restart(node, producerNode);
      const other = node.store.view(Deposits, {
        ...balances,
        version: 9,
        storage: disk.mount(node.host.runtime),
      });
      const events = eventsOf(other);
      await other.when().reaches(1_030);
      expect(other.stats).toMatchObject({ restored: 0, applied: 1_030 });
      expect(events).toContainEqual({ type: 'rebuilt', version: '1' });
    });
  });

  it('that ends with the store while its last snapshot is written has not failed', async () => {
    await inWorld({ seed: 9 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Deposits, { storage: memory() });
      await deposit(producerNode, 100);
      const disk = new LogDisk();
      const view = consumerNode.store.view(Deposits, {
        ...balances,
        storage: disk.mount(consumerNode.host.runtime),
      });
      const events = eventsOf(view);
      await view.when().reaches(100);
      await deposit(producerNode, 30);
      await view.when().reaches(130);
      await consumerNode.store.close();
      expect(events.map(({ type }) => type)).not.toContain('failed');
      const node = await restart(consumerNode, producerNode);
      const again = node.store.view(Deposits, { ...balances, storage: disk.mount(node.host.runtime) });
      await again.when().reaches(130);
      expect(again.stats).toMatchObject({ restored: 130, applied: 0 });
    });
  });

  it.each([
    ['the view', async () => Uint8Array.of(1, 2, 3)],
    ['the storage', () => Promise.reject(new LogStorageError('damaged', 'a chunk differs'))],
  ])('is calculated again if %s finds its saved state damaged', async (_, loadSnapshot) => {
    await inWorld({ seed: 8 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Deposits, { storage: memory() });
      await deposit(producerNode, 100);
      const storage = memory();
      const view = consumerNode.store.view(Deposits, { ...balances, storage });
      await view.when().caughtUp();
      await view.close();
      const damaged: typeof storage = { ...bound(storage), loadSnapshot };
      const again = consumerNode.store.view(Deposits, { ...balances, storage: damaged });
      const events = eventsOf(again);
      await again.when().reaches(100);
      expect(again.state).toEqual(evenly(100));
      expect(events).toContainEqual({ type: 'rebuilt', version: undefined });
    });
  });

  it('keeps its state of a log that no longer exists, and reports data that may be missing', async () => {
    await inWorld({ seed: 5 }, async (world) => {
      const { consumerNode, producerNode } = await startNodes(world, 'consumerNode', 'producerNode');
      await producerNode.store.retain(Deposits, { storage: memory() });
      await deposit(producerNode, 100);
      const view = consumerNode.store.view(Deposits, balances);
      await view.when().caughtUp();
      const events = eventsOf(view);
      const again = await restart(producerNode, consumerNode);
      await again.store.retain(Deposits, { storage: memory() });
      await deposit(again, 50);
      await view.when().reaches(150);
      expect(view.state).toEqual(evenly(150));
      await world.until(() => view.stats.gaps === 1);
      expect(events).toContainEqual(expect.objectContaining({ type: 'missing' }));
      const late = (await startNode(world.host('otherNode'), { bootstrap: [addressOf(consumerNode.host)] }))
        .store;
      await view.snapshot();
      const third = late.view(Deposits, balances);
      await third.when().reaches(150);
      expect(third.state).toEqual(evenly(150));
    });
  });

  it('reports states that should be equal but differ', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
      );
      await producerNode.store.retain(Deposits, { storage: memory() });
      const wrong: typeof balances = {
        ...balances,
        apply: (state, { account, amount }) => ({ ...state, [account]: (state[account] ?? 0) + 3 * amount }),
      };
      const one = firstConsumerNode.store.view(Deposits, balances);
      const other = secondConsumerNode.store.view(Deposits, wrong);
      await Promise.all([one.when().caughtUp(), other.when().caughtUp()]);
      await deposit(producerNode, 200);
      await Promise.all([one.when().reaches(200), other.when().reaches(200)]);
      const events = eventsOf(one);
      await world.until(() => one.stats.divergences > 0);
      expect(events.at(-1)).toMatchObject({ type: 'divergence', cursor: { positions: [{ next: 200 }] } });
    });
  });

  it('reports a divergence within 30 s after a long partition', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Deposits, { storage: memory() });
      const one = producerNode.store.view(Deposits, balances);
      const other = consumerNode.store.view(Deposits, { ...balances, apply: (state) => state });
      await Promise.all([one.when().caughtUp(), other.when().caughtUp()]);
      await deposit(producerNode, 200);
      await Promise.all([one.when().reaches(200), other.when().reaches(200)]);
      const cut = world.faults.partition([producerNode.host], [consumerNode.host]);
      await world.sleep(500_000);
      cut.heal();
      await world.until(
        () => producerNode.discovery.catalog.get(consumerNode.transport.local.peerId) !== undefined,
      );
      expect(one.stats.divergences).toBe(0);
      await world.sleep(30_000);
      expect(one.stats.divergences).toBeGreaterThan(0);
    });
  });

  it('compares an unchanged snapshot less and less often, and a new one within 30 s', async () => {
    await inWorld({ seed: 6 }, async (world) => {
      const { producerNode, consumerNode } = await startNodes(world, 'producerNode', 'consumerNode');
      await producerNode.store.retain(Deposits, { storage: memory() });
      let requests = 0;
      const served = producerNode.store.view(Deposits, { ...balances, acceptIf: () => ++requests > 0 });
      const view = consumerNode.store.view(Deposits, balances);
      await Promise.all([served.when().caughtUp(), view.when().caughtUp()]);
      await world.sleep(10_000);
      requests = 0;
      await world.sleep(300_000);
      expect(requests).toBe(4);
      await deposit(producerNode, 200);
      await world.sleep(30_000);
      expect(requests).toBe(5);
    });
  });

  it('fetches a large snapshot in chunks', async () => {
    await inWorld({ seed: 7 }, async (world) => {
      const { producerNode, firstConsumerNode, secondConsumerNode, thirdConsumerNode } = await startNodes(
        world,
        'producerNode',
        'firstConsumerNode',
        'secondConsumerNode',
        'thirdConsumerNode',
      );
      await producerNode.store.retain(Deposits, { storage: memory() });
      const large: ViewOptions<{ log: string[] }, { account: string; amount: number }> = {
        name: 'large',
        version: 1,
        initial: () => ({ log: [] }),
        apply: (state, { account }) => {
          state.log.push(account.repeat(2_000));
          return state;
        },
        snapshotEvery: 1_000,
      };
      await deposit(producerNode, 1_000);
      const [one, two] = [
        firstConsumerNode.store.view(Deposits, large),
        secondConsumerNode.store.view(Deposits, large),
      ];
      await Promise.all([one.when().caughtUp(), two.when().caughtUp()]);
      const late = thirdConsumerNode.store.view(Deposits, large);
      await late.when().reaches(1_000);
      expect(late.stats).toMatchObject({ restored: 1_000, applied: 0 });
      expect(late.state).toEqual(one.state);
    });
  });
});

describe('a view with a large state', () => {
  const ACCOUNTS = 5_000;
  const large: typeof balances = {
    ...balances,
    initial: () => Object.fromEntries(range(0, ACCOUNTS).map((n) => [`a${n}`, 0])),
  };
  const totalOf = (state: Balances): number => Object.values(state).reduce((sum, amount) => sum + amount, 0);

  /** Calls `observe` in each turn of the event loop, until the work has finished or 100 turns have passed. */
  async function during(node: Node, work: PromiseLike<unknown>, observe: () => void): Promise<void> {
    let isDone = false;
    const done = work.then(() => {
      isDone = true;
    });
    for (let turn = 0; turn < 100 && !isDone; turn++) {
      observe();
      await yieldNow(node.host.runtime);
    }
    await done;
  }

  it.for([0, 23, 24, 256, ACCOUNTS])('restores a Map of %d entries as a Map', async (count) => {
    await inWorld({ seed: 10 }, async (world) => {
      const { node } = await startNodes(world, 'node');
      await node.store.retain(Deposits, { storage: memory() });
      await deposit(node, 1);
      const entries = range(0, count).map((n) => [n % 2 === 0 ? n : `${n}`, { amounts: [n] }] as const);
      const options = {
        name: 'map',
        version: 1,
        initial: () => new Map<unknown, unknown>(),
        apply: () => new Map<unknown, unknown>(entries),
        storage: memory(),
      };
      const first = node.store.view(Deposits, options);
      await first.when().reaches(1);
      await first.close();
      const restored = node.store.view(Deposits, options);
      await restored.when().caughtUp();
      expect(restored.stats).toMatchObject({ restored: 1, applied: 0 });
      expect(restored.state).toEqual(new Map(entries));
    });
  });

  it('rejects its waits if its state contains a Map, which would be restored as an object', async () => {
    const world = createWorld({ seed: 10 });
    await world.run(async () => {
      const { node } = await startNodes(world, 'node');
      await node.store.retain(Deposits, { storage: memory() });
      const apply = () => ({ nested: new Map([['key', 1]]) });
      const view = node.store.view(Deposits, {
        name: 'nested',
        version: 1,
        initial: apply,
        apply,
        snapshotEvery: 1,
      });
      const waiting = expect(view.when().reaches(100).wait()).rejects.toThrow('restored as a plain object');
      await deposit(node, 2);
      await waiting;
    });
  });

  it('lets other events run while it encodes, and applies no data until the snapshot is complete', async () => {
    await inWorld({ seed: 10 }, async (world) => {
      const { node } = await startNodes(world, 'node');
      await node.store.retain(Deposits, { storage: memory() });
      const storage = memory();
      let reads = 0;
      const counter = {
        get value() {
          reads++;
          return 0;
        },
      };
      const view = node.store.view(Deposits, {
        name: 'list',
        version: 1,
        initial: () => ({ padding: range(0, ACCOUNTS).map(() => counter), trailing: [] as string[] }),
        apply: (state, { account }) => {
          state.trailing.push(account);
          return state;
        },
        storage,
      });
      await view.when().caughtUp();
      const producer = node.streams.producer(Deposits);
      await producer.send({ account: 'before', amount: 1 });
      await view.when().reaches(1);
      const events = eventsOf(view);
      reads = 0;
      const offsets: number[] = [];
      void producer.send({ account: 'during', amount: 1 });
      await during(node, view.snapshot(), () => {
        if (reads < ACCOUNTS) offsets.push(view.offset);
      });
      expect(offsets.length).toBeGreaterThan(2);
      expect(new Set(offsets)).toEqual(new Set([1]));
      await view.when().reaches(2);
      expect(events).toMatchObject([{ type: 'snapshot', offset: 1 }]);
      const saved = await storage.loadSnapshot(deriveId(Deposits.id, 'saved view', 'list'));
      const { state } = readSnapshot(runAtOnce(decodeSaved(saved as Uint8Array)).data);
      expect((decodeCbor(state) as typeof view.state).trailing).toEqual(['before']);
    });
  });

  it('makes its snapshots at multiples of snapshotEvery, and shows only complete states while it restores one', async () => {
    await inWorld({ seed: 11 }, async (world) => {
      const { node } = await startNodes(world, 'node');
      await node.store.retain(Deposits, { storage: memory() });
      await deposit(node, 250);
      const storage = { ...bound(memory()), close: async () => {} };
      const view = node.store.view(Deposits, { ...large, storage });
      const events = eventsOf(view);
      await view.when().caughtUp();
      await view.close();
      expect(events).toMatchObject([100, 200, 250].map((offset) => ({ type: 'snapshot', offset })));
      const again = node.store.view(Deposits, { ...large, storage });
      const seen: number[][] = [];
      await during(node, again.when().caughtUp(), () => {
        seen.push([again.offset, totalOf(again.state), Object.keys(again.state).length]);
      });
      expect(seen.filter(([offset]) => offset === 0).length).toBeGreaterThan(2);
      expect(seen).toEqual(seen.map(([offset]) => [offset, offset, ACCOUNTS]));
      expect(again.stats).toMatchObject({ restored: 250, applied: 0, snapshots: 0 });
    });
  });
});

it('a view stores its last snapshot again on close only if storing it has failed', async () => {
  await inWorld({ seed: 12 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    await node.store.retain(Deposits, { storage: memory() });
    await deposit(node, 10);
    for (const failures of [0, 1]) {
      let saves = 0;
      const saveSnapshot = async (): Promise<void> => {
        if (saves++ < failures) throw new Error('the disk is full');
      };
      const view = node.store.view(Deposits, { ...balances, storage: { ...bound(memory()), saveSnapshot } });
      await view.when().caughtUp();
      await view.close();
      expect([view.stats.snapshots, saves]).toEqual([1, 1 + failures]);
    }
  });
});
