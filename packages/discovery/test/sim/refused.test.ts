import { idFromBytes, uniqueId } from '@mosaik/primitives';
import type { Host, World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { createDiscovery } from '../../src/index.ts';
import { inWorld, knowEachOther, type Node } from './cluster.ts';

const RIGHT = idFromBytes(new Uint8Array(32).fill(1));
const WRONG = idFromBytes(new Uint8Array(32).fill(2));
const CLAIM = { key: uniqueId('a group'), isDurable: false, onChange: () => {} };

/** Starts the next process of a host. */
async function start(host: Host, secret: string): Promise<Node> {
  host.crash();
  host.restart();
  const transport = host.transport({ secrets: [secret] });
  const discovery = await createDiscovery({ transport, bootstrap: ['sim://seed'] });
  return { host, transport, discovery };
}

async function startRefused(world: World): Promise<{ seed: Node; refused: Node }> {
  const seed = await start(world.host('seed'), WRONG);
  const refused = await start(world.host('refused'), RIGHT);
  await world.sleep(30_000);
  return { seed, refused };
}

it.each([
  { state: 'is idle', isSeeking: false },
  { state: 'wants to found a group', isSeeking: true },
])('a refused node that $state dials every five seconds, and joins once it is admitted', async (row) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { seed, refused } = await startRefused(world);
    const claim = refused.discovery.claim(CLAIM);
    if (row.isSeeking) claim.seek(true, true);
    const dials = vi.spyOn(refused.transport, 'connect');
    // The intervals have jitter, so they are counted for ten minutes. A node that wants to found a group dials about 129 times.
    await world.sleep(10 * 60_000);
    expect(dials.mock.calls.length).toBeLessThanOrEqual(row.isSeeking ? 135 : 125);
    const restarted = await start(seed.host, RIGHT);
    await world.until(() => knowEachOther([restarted, refused]), { withinMs: 6_000 });
    if (row.isSeeking) await world.until(() => claim.state.kind === 'granted', { withinMs: 2_000 });
  });
});

it('a node that was refused finds a bootstrap node at once after it has seen it down', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { seed, refused } = await startRefused(world);
    seed.host.crash({ mode: 'kill' });
    await world.sleep(7_000);
    const restarted = await start(seed.host, RIGHT);
    await world.until(() => knowEachOther([restarted, refused]), { withinMs: 500 });
  }));

it.each([
  { history: 'was admitted before', firstSecret: RIGHT },
  { history: 'was never admitted', firstSecret: WRONG },
])(
  'a refused member of a group that $history reaches the arbiter before it grants the group again',
  async (row) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { host } = await start(world.host('seed'), row.firstSecret);
      const member = await start(world.host('member'), RIGHT);
      member.discovery.claim(CLAIM).keep();
      for (const refusedMs of [30_000, 31_000, 32_000]) {
        await world.sleep(20_000);
        await start(host, WRONG);
        await world.sleep(refusedMs);
        const claim = (await start(host, RIGHT)).discovery.claim(CLAIM);
        claim.seek(true, true);
        await world.sleep(2_000);
        expect(claim.state.kind).toBe('held');
      }
    });
  },
);

it('discovery that rejects an option leaves no search running', () =>
  inWorld({ seed: 1 }, async (world) => {
    const find = vi.fn(async function* () {
      yield 'sim://seed';
    });
    const created = createDiscovery({
      transport: world.host('node').transport(),
      find: [{ name: 'list', isAuthoritative: true, find }],
      detector: { probeTimeoutMs: 0 },
    });
    await expect(created).rejects.toThrow('probeTimeoutMs');
    find.mockClear();
    await world.sleep(120_000);
    expect(find).not.toHaveBeenCalled();
  }));

it('an offer whose name is not a string is refused, and later changes are still announced', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { discovery } = await start(world.host('seed'), RIGHT);
    const offer = { kind: 'stream', id: uniqueId('prices'), name: 42 } as never;
    expect(() => discovery.advertise(offer)).toThrow('name must be a string');
    discovery.addTags('worker');
    await world.until(() => discovery.me.tags.length === 1, { withinMs: 5_000 });
  }));
