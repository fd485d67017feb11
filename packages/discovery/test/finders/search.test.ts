import { TokenBuckets, uniqueId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { type Address, PeerUnreachableError } from '@mosaik/transport';
import { expect, it } from 'vitest';
import { createDiscovery, type Discovery, type Finder } from '../../src/index.ts';
import { inWorld, knowEachOther, startNode } from '../sim/cluster.ts';

function finderOf(find: () => AsyncGenerator<Address>): Finder {
  return { name: 'test', find };
}

function iterableOf(next: () => Promise<IteratorResult<Address>>): AsyncIterable<Address> {
  return { [Symbol.asyncIterator]: () => ({ next }) };
}

it('joins through one good address among thousands, and dials at most 100 in a search', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const member = await startNode(world.host('member'));
    const transport = world.host('new').transport();
    const dialled: Address[] = [];
    const { connect } = transport;
    transport.connect = (address, options) => {
      expect(options?.claimedBy).toBe('stranger');
      dialled.push(address);
      return connect.call(transport, address, options);
    };
    const find = finderOf(async function* () {
      yield 'sim://nobody';
      yield 'sim://member';
      for (let index = 0; index < 5_000; index++) yield `sim://absent${index}`;
    });
    const discovery = await createDiscovery({ transport, find: [find] });
    await world.until(() => discovery.catalog.has(member.discovery.me.peer), { withinMs: 1_000 });
    // The next search begins after 3.5 s or more.
    await world.sleep(3_000);
    expect(dialled.length).toBeGreaterThan(2);
    expect(dialled.length).toBeLessThanOrEqual(100);
  });
});

it('is not delayed by a finder that hangs, nor by one that fails', async () => {
  await inWorld({ seed: 2 }, async (world) => {
    const member = await startNode(world.host('member'));
    const node = await startNode(world.host('new'), {
      find: [
        { name: 'hanging', find: () => iterableOf(() => new Promise(() => {})) },
        { name: 'failing', find: () => iterableOf(() => Promise.reject(new Error('no network interface'))) },
        finderOf(async function* () {
          await world.sleep(100);
          yield 'sim://member';
        }),
      ],
    });
    await world.sleep(50);
    expect([...node.discovery.stats.finderProblems]).toEqual([['failing', 'no network interface']]);
    await world.until(() => knowEachOther([member, node]), { withinMs: 1_000 });
  });
});

it('removes control characters of found addresses from the reported problem', async () => {
  await inWorld({ seed: 4 }, async (world) => {
    const found = finderOf(async function* () {
      yield 'sim://\u001b[2Jabsent';
    });
    const { discovery } = await startNode(world.host('new'), { find: [found] });
    const problem = (): string | undefined => discovery.stats.finderProblems.get('test');
    await world.until(() => problem() !== undefined, { withinMs: 5_000 });
    expect(problem()).toContain('sim://\ufffd[2Jabsent');
    expect(problem()).not.toContain('\u001b');
  });
});

it('reunites two networks that have formed separately', async () => {
  await inWorld({ seed: 3 }, async (world) => {
    const known = ['sim://b'];
    const find = [
      finderOf(async function* () {
        yield* known;
      }),
    ];
    const b = await startNode(world.host('b'));
    const a = await startNode(world.host('a'), { find });
    const c = await startNode(world.host('c'));
    const d = await startNode(world.host('d'), { bootstrap: ['sim://c'] });
    await world.until(() => knowEachOther([a, b]) && knowEachOther([c, d]), { withinMs: 1_000 });
    known.push('sim://d');
    await world.until(() => knowEachOther([a, b, c, d]), { withinMs: 10_000 });
  });
});

it('joins through the one host of a service that can be looked up, among failing, hanging and slow ones', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const member = await startNode(world.host('member'));
    const resolve = async (address: Address): Promise<readonly Address[]> => {
      if (address.includes('failing')) throw new Error('no such host');
      await (address.includes('hanging') ? new Promise(() => {}) : world.sleep(2_000));
      return [address];
    };
    const transport = Object.assign(world.host('new').transport(), { resolve });
    const service = finderOf(async function* () {
      for (const host of ['failing', 'hanging', 'member', 'a', 'b', 'c', 'd', 'e']) yield `sim://${host}`;
    });
    const discovery = await createDiscovery({ transport, find: [{ ...service, isAuthoritative: true }] });
    await world.until(() => discovery.catalog.has(member.discovery.me.peer), { withinMs: 12_000 });
    // The missing hosts may contain the arbiter.
    const claim = discovery.claim({ key: uniqueId('group'), isDurable: false, onChange: () => {} });
    claim.seek(true, true);
    await world.sleep(60_000);
    expect(claim.state).toEqual({ kind: 'unreachable', address: 'test' });
  });
});

/** Starts a node that finds the member among outdated addresses, and whose transport limits dials like that of libp2p. */
async function startLimited(world: World, addresses: readonly Address[], burst: number): Promise<Discovery> {
  const transport = world.host('new').transport();
  const dials = new TokenBuckets<'all'>(transport.runtime, { perSecond: 0.1, burst });
  const { connect } = transport;
  transport.connect = async (address, options) => {
    if (!dials.take('all')) throw new PeerUnreachableError(address, [], { isLimited: true });
    if (address !== 'sim://member') throw new PeerUnreachableError(address, [address], { reason: 'refused' });
    return connect.call(transport, address, options);
  };
  const find = finderOf(async function* () {
    yield* addresses;
  });
  return createDiscovery({ transport, find: [find] });
}

const outdated = (length: number): Address[] => Array.from({ length }, (_, index) => `sim://absent${index}`);

it.each([
  ['the limit of a search', 250, 1_000],
  ['the limit of the transport', 40, 32],
])('joins through an address behind more outdated ones than %s permits', async (_, count, burst) => {
  await inWorld({ seed: 1 }, async (world) => {
    await startNode(world.host('member'));
    const discovery = await startLimited(world, [...outdated(count), 'sim://member'], burst);
    await world.until(() => discovery.catalog.size === 1, { withinMs: 300_000 });
  });
});

it('joins through an address behind more silent ones than a search has time for', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    await startNode(world.host('member'));
    const silent = outdated(70);
    for (const address of silent) world.host(address.slice('sim://'.length)).crash({ mode: 'powerLoss' });
    const find = finderOf(async function* () {
      await world.sleep(40_000);
      yield* [...silent, 'sim://member'];
    });
    const discovery = await createDiscovery({ transport: world.host('new').transport(), find: [find] });
    await world.until(() => discovery.catalog.size === 1, { withinMs: 300_000 });
  });
});

it('dials an address again although the finder never ends', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const host = world.host('member');
    const find = finderOf(async function* () {
      yield 'sim://member';
      await world.sleep(3_600_000);
    });
    const discovery = await createDiscovery({ transport: world.host('new').transport(), find: [find] });
    await world.sleep(10_000);
    await startNode(host);
    await world.until(() => discovery.catalog.size === 1, { withinMs: 60_000 });
  });
});

it('joins soon through a node that starts late, if its address precedes many outdated ones', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const host = world.host('member');
    const discovery = await startLimited(world, ['sim://member', ...outdated(300)], 32);
    await world.sleep(5_000);
    await startNode(host);
    await world.until(() => discovery.catalog.size === 1, { withinMs: 60_000 });
  });
});
