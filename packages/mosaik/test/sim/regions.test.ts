import { createWorld, type World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { Counter, Network, type Streams, stream } from '../../src/index.ts';

const REGIONS = ['asia', 'europe', 'america'] as const;
type Region = (typeof REGIONS)[number];

/** Round trips between regions, in ms. */
const ROUND_TRIP_MS: Readonly<Record<string, number>> = {
  'america europe': 80,
  'america asia': 150,
  'asia europe': 250,
};
const JITTER_MS = 5;
const LOSSY_JITTER_MS = 40;
/** TCP sends a lost packet again after about this time, and later data waits for it. */
const LOST_PACKETS = { share: 0.02, byMs: 400 };

const Blocks = stream<Uint8Array>('blocks');

function roundTripMs(a: string, b: string): number {
  return a === b ? 0 : (ROUND_TRIP_MS[[a, b].sort().join(' ')] as number);
}

async function startNode(world: World, region: Region) {
  const transport = world.host(region).transport({ silenceMs: 15_000 });
  const bootstrap = region === REGIONS[0] ? [] : [`sim://${REGIONS[0]}`];
  const node = await Network.create('demo', { preset: 'wan', transport, bootstrap });
  return { region, node };
}

/** Starts a group with one member in each region. */
async function startGroup(world: World) {
  const nodes = await Promise.all(REGIONS.map((region) => startNode(world, region)));
  const members = await Promise.all(
    nodes.map(async ({ region, node }) => ({
      region,
      peer: node.local.peerId,
      group: await node.groups.join({ key: 'a demo', machine: Counter }),
    })),
  );
  await Promise.all(members.map(({ group }) => group.when().leaderElected()));
  // All three vote by then.
  await world.sleep(30_000);
  const leaderNow = () => members.find(({ peer, group }) => group.stats.leader === peer)?.region;
  return { members, leaderNow };
}

function createRegions(seed: number, jitterMs: number, bytesPerSecond?: number): World {
  const network = (from: { readonly name: string }, to: { readonly name: string }) => ({
    latencyMs: roundTripMs(from.name, to.name) / 2,
    jitterMs,
    bytesPerSecond,
  });
  return createWorld({ seed, networkName: 'demo', network });
}

it('a group of three regions needs one round trip to the leader and one to the next region, and the leader follows the commands', {
  tags: 'slow',
}, async () => {
  const world = createRegions(1, JITTER_MS);
  await world.run(async () => {
    const { members, leaderNow } = await startGroup(world);
    const expectDurations = async ({ region, group }: (typeof members)[number]) => {
      const leader = leaderNow() as Region;
      const others = REGIONS.filter((other) => other !== leader);
      const commitMs = Math.min(...others.map((other) => roundTripMs(leader, other)));
      // The first command after a pause wakes the followers, which takes another round trip.
      await group.execute({ add: 1 });
      const expectedMs = roundTripMs(region, leader) + commitMs;
      for (const run of [() => group.execute({ add: 1 }), () => group.query(null, 'strong')]) {
        const startMs = world.runtime.now();
        await run();
        const tookMs = world.runtime.now() - startMs;
        expect(tookMs).toBeGreaterThanOrEqual(expectedMs);
        expect(tookMs).toBeLessThan(expectedMs + 5 * JITTER_MS);
      }
    };
    for (const member of members) await expectDurations(member);
    const expectTraffic = async (maxBytesPerSecond: number, run: () => Promise<void>) => {
      const { bytes } = world.stats;
      const startMs = world.runtime.now();
      await run();
      const seconds = (world.runtime.now() - startMs) / 1_000;
      expect((world.stats.bytes - bytes) / seconds).toBeLessThan(maxBytesPerSecond);
    };
    await world.sleep(30_000);
    await expectTraffic(400, () => world.sleep(60_000));
    for (const member of members) {
      await expectTraffic(1_500, async () => {
        for (let second = 0; second < 120; second++) {
          await member.group.execute({ add: 1 });
          await world.sleep(1_000);
        }
      });
      expect(leaderNow()).toBe(member.region);
      await expectDurations(member);
    }
  });
  expect(world.errors).toEqual([]);
});

it('one stream uses at least 90 % of a link of 100 Mbit/s between two regions', {
  tags: 'slow',
}, async () => {
  const bytesPerSecond = 12.5e6;
  const world = createRegions(1, JITTER_MS, bytesPerSecond);
  await world.run(async () => {
    const nodes = await Promise.all(REGIONS.map((region) => startNode(world, region)));
    const [asia, europe, america] = nodes.map(({ node }) => node.streams) as [Streams, Streams, Streams];
    const expectFullRate = async (from: Streams, to: Streams) => {
      const consumer = to.consumer(Blocks);
      const producer = from.producer(Blocks);
      const sending = Promise.all(Array.from({ length: 600 }, () => producer.send(new Uint8Array(65_536))));
      const receive = async (blocks: number) => {
        for (let count = 0; count < blocks; count++) await consumer.receive();
      };
      // The windows grow at first.
      await receive(300);
      const startMs = world.now;
      await receive(300);
      expect((300 * 65_536 * 1_000) / (world.now - startMs)).toBeGreaterThan(0.9 * bytesPerSecond);
      await sending;
      await Promise.all([consumer.close(), producer.close()]);
    };
    await expectFullRate(asia, europe);
    await expectFullRate(europe, america);
  });
  expect(world.errors).toEqual([]);
});

it('the leader also follows the commands if packets are lost, and then stays', async () => {
  await eachSeed({ count: 1, long: 40 }, async (seed) => {
    const world = createRegions(seed, LOSSY_JITTER_MS);
    await world.run(async () => {
      world.faults.delaySome(LOST_PACKETS);
      const { members, leaderNow } = await startGroup(world);
      const { region, group } = members[seed % REGIONS.length] as (typeof members)[number];
      const leaders = [leaderNow()];
      for (let count = 1; count <= 200; count++) {
        expect((await group.execute({ add: 1 })).result).toBe(count);
        await world.sleep(1_000);
        const leader = leaderNow();
        // There is none during a transfer.
        if (leader !== undefined && leader !== leaders.at(-1)) leaders.push(leader);
      }
      expect(leaders.at(-1)).toBe(region);
      expect(leaders.length).toBeLessThanOrEqual(2);
    });
    expect(world.errors).toEqual([]);
  });
});
