import { generateKeyPairSync } from 'node:crypto';
import type { TicketRules } from '@mosaik/discovery';
import { sleep } from '@mosaik/primitives';
import { createWorld, type World } from '@mosaik/testing';
import { jwtIssuer, jwtRules } from '@mosaik/tickets';
import { describe, expect, it } from 'vitest';
import { Counter, fn, map, memory, Network, queue, stream } from '../src/index.ts';

const { privateKey, publicKey } = generateKeyPairSync('ed25519');

/** A network of two nodes. `guest` needs a ticket for everything that `host` offers. */
interface Stage {
  readonly world: World;
  readonly host: Network;
  readonly guest: Network;
  readonly rules: TicketRules & { recheck(): void };
  /** Ids of revoked tickets. */
  readonly revoked: Set<string | undefined>;
  /** Adds a ticket to a node, which replaces its former one. */
  readonly issue: (to: Network, lifetimeMs: number, id?: string) => void;
}

/** Starts something that needs tickets. Returns whether the guest has access now. */
type Path = (stage: Stage) => Promise<() => boolean>;

/** Called at the end of a test. */
const closers: (() => void)[] = [];

/** Makes one call after the other until the end of the test. */
function repeat({ runtime }: Network, call: () => Promise<unknown>): void {
  let isOver = false;
  closers.push(() => {
    isOver = true;
  });
  void (async () => {
    while (!isOver) {
      await call().catch(() => {});
      await sleep(runtime, 100);
    }
  })();
}

const paths: Readonly<Record<string, Path>> = {
  'a subscription, which the producer ends': async ({ host, guest, rules }) => {
    const Prices = stream<number>('prices', { consumersNeed: rules });
    const producer = host.streams.producer(Prices);
    guest.streams.consumer(Prices);
    return () => producer.consumers.length === 1;
  },
  'a subscription, which the consumer ends': async ({ host, guest, rules }) => {
    const Orders = stream<number>('orders', { producersNeed: rules });
    guest.streams.producer(Orders);
    const consumer = host.streams.consumer(Orders);
    return () => consumer.producers.some(({ state }) => state === 'live');
  },
  'a replay, which the reader ends': async ({ host, guest, rules }) => {
    const Bids = stream<number>('bids', { producersNeed: rules });
    await guest.store.retain(Bids, { storage: memory() });
    host.store.replay(Bids);
    return () => guest.store.stats.readers > 0;
  },
  'a replay, which the replica ends': async ({ host, guest, rules }) => {
    const Events = stream<number>('events');
    await host.store.retain(Events, { storage: memory(), ticketRules: rules });
    guest.store.replay(Events);
    return () => host.store.stats.readers > 0;
  },
  'calls of a function, which the caller ends': async ({ host, guest, rules }) => {
    const Sum = fn<void, void>('sum', { handlersNeed: rules });
    const handler = guest.functions.handler(Sum, async (_, { signal }) => {
      await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
    });
    const sum = host.functions.caller(Sum, { timeoutMs: 3_600_000 });
    repeat(host, () => sum());
    return () => handler.stats.running > 0;
  },
  'calls of a function, which the handler ends': async ({ host, guest, rules }) => {
    const Work = fn<void, void, 'response'>('work', { stream: 'response', callersNeed: rules });
    const handler = host.functions.handler(Work, async function* (_, { signal }) {
      // Runs until the call is cancelled.
      await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
      yield;
    });
    const work = guest.functions.caller(Work);
    repeat(guest, () => Array.fromAsync(work()));
    return () => handler.stats.running > 0;
  },
  'a group': async ({ host, guest, rules }) => {
    const join = (node: Network) => node.groups.join({ key: 'k', machine: Counter, ticketRules: rules });
    const [group] = await Promise.all([join(host), join(guest)]);
    return () => group.stats.bonds === 1;
  },
  'a queue': async ({ host, guest, rules }) => {
    const Jobs = queue<number>('jobs', { readersNeed: rules });
    const jobs = await host.queues.open(Jobs);
    const opening = guest.queues.open(Jobs);
    opening.catch(() => {});
    return () => jobs.stats.group.bonds === 1;
  },
  'a collection': async ({ host, guest, rules }) => {
    const Scores = map<number>('scores', { readersNeed: rules });
    const scores = await host.collections.open(Scores);
    const opening = guest.collections.open(Scores);
    opening.catch(() => {});
    return () => scores.stats.group.bonds === 1;
  },
};

async function onStage(seed: number, test: (stage: Stage) => Promise<void>): Promise<void> {
  const world = createWorld({ seed, networkName: 'shop' });
  await world.run(async () => {
    const start = (name: string) =>
      Network.create('shop', { transport: world.host(name).transport(), bootstrap: ['sim://host'] });
    const [host, guest] = [await start('host'), await start('guest')];
    const issuer = jwtIssuer({ key: privateKey, network: 'shop', runtime: world.runtime });
    const revoked = new Set<string | undefined>();
    const stage: Stage = {
      world,
      host,
      guest,
      revoked,
      rules: jwtRules({
        signature: 'guests/1',
        keys: publicKey,
        clockToleranceMs: 0,
        isRevoked: ({ jti }) => revoked.has(jti),
      }),
      issue: (to, lifetimeMs, id = 'a ticket') => {
        const expiresAtMs = world.runtime.wallNow() + lifetimeMs;
        to.discovery.replaceTicket(issuer.issue(to.local.peerId, { expiresAtMs, id }));
      },
    };
    stage.issue(host, 3_600_000, 'the ticket of the host');
    await test(stage);
    for (const close of closers.splice(0)) close();
    await Promise.all([host.close(), guest.close()]);
  });
  expect(world.errors).toEqual([]);
}

/** Opens all paths. Returns the names of those to which the guest has access. */
async function openAll(stage: Stage): Promise<() => readonly string[]> {
  const opened: [string, () => boolean][] = [];
  for (const [name, open] of Object.entries(paths)) opened.push([name, await open(stage)]);
  return () => opened.filter(([, hasAccess]) => hasAccess()).map(([name]) => name);
}

const all = Object.keys(paths);

describe('a ticket', () => {
  it('gives access until a second after it expires at most, and a new one is used at once', () =>
    onStage(1, async (stage) => {
      const { world, guest, issue } = stage;
      issue(guest, 30_000);
      const endsAtMs = world.runtime.wallNow() + 30_000;
      const accessible = await openAll(stage);
      await world.until(() => accessible().length === all.length, { withinMs: 15_000 });
      // A token ends at a full second.
      await world.sleep(endsAtMs - 1_000 - world.runtime.wallNow());
      expect(accessible()).toEqual(all);
      await world.sleep(2_000);
      expect(accessible()).toEqual([]);
      await world.sleep(20_000);
      issue(guest, 30_000);
      await world.sleep(1_000);
      expect(accessible()).toEqual(all);
    }));

  it('can be renewed without an interruption', () =>
    onStage(2, async (stage) => {
      const { world, guest, issue } = stage;
      issue(guest, 20_000);
      const accessible = await openAll(stage);
      await world.until(() => accessible().length === all.length, { withinMs: 15_000 });
      for (let elapsedMs = 0; elapsedMs < 60_000; elapsedMs += 100) {
        if (elapsedMs % 10_000 === 0) issue(guest, 20_000);
        await world.sleep(100);
        expect(accessible()).toEqual(all);
      }
    }));

  it('gives no access after it was revoked', () =>
    onStage(3, async (stage) => {
      const { world, guest, issue, revoked, rules } = stage;
      issue(guest, 3_600_000, 'stolen');
      const accessible = await openAll(stage);
      await world.until(() => accessible().length === all.length, { withinMs: 15_000 });
      revoked.add('stolen');
      rules.recheck();
      await world.sleep(1_000);
      expect(accessible()).toEqual([]);
    }));
});

it('an entry with whileAlive is removed while the ticket of its process has expired, and returns with a new ticket', () =>
  onStage(31, async ({ world, host, guest, rules, issue }) => {
    const Online = map<number>('online', { readersNeed: rules });
    const atHost = await host.collections.open(Online, { consensus: { maxVoters: 1 } });
    issue(guest, 10_000);
    const atGuest = await guest.collections.open(Online, { consensus: { maxVoters: 1 } });
    await atGuest.set('guest', 1, { whileAlive: true });
    await world.sleep(8_000);
    expect(atHost.has('guest')).toBe(true);
    await world.until(() => !atHost.has('guest'), { withinMs: 10_000 });
    issue(guest, 3_600_000);
    await world.until(() => atHost.has('guest'), { withinMs: 30_000 });
  }));
