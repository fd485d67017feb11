import { createScope, type PeerId } from '@mosaik/primitives';
import { createWorld, type World } from '@mosaik/testing';
import type { Address } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { LostContacts } from '../../src/overlay/lost-contacts.ts';
import { peerId } from '../support/entries.ts';

const HOUR_MS = 3_600_000;
/** Number of intervals in an hour. */
const INTERVALS = 2_400;
const [lost, member] = [peerId('lost'), peerId('member')];
const AT_RELAY = `sim://${peerId('relay')}/p2p-circuit/${lost}`;

interface Fixture {
  readonly world: World;
  readonly contacts: LostContacts;
  readonly catalog: Map<PeerId, readonly Address[]>;
  readonly dialled: (readonly Address[])[];
  readonly forgotten: PeerId[];
  /** The peers whose hosts refuse dials. */
  readonly refusing: Set<PeerId>;
}

async function withContacts(members: number, test: (fixture: Fixture) => Promise<void>): Promise<void> {
  const world = createWorld({ seed: 'lost contacts' });
  const catalog: Fixture['catalog'] = new Map(
    Array.from({ length: members }, (_, index) => [peerId(`member ${index}`), []]),
  );
  const dialled: Fixture['dialled'] = [];
  const forgotten: PeerId[] = [];
  const refusing = new Set<PeerId>();
  const run = async (): Promise<void> => {
    await using scope = createScope({ runtime: world.runtime, name: 'test', onError: () => {} });
    const contacts: LostContacts = new LostContacts({
      scope,
      count: () => catalog.size,
      peers: () => [...catalog.keys()],
      addressesOf: (peer) => catalog.get(peer) ?? [],
      isDialling: () => false,
      dial(peer, addresses) {
        dialled.push(addresses);
        if (refusing.has(peer)) scope.after(1, () => contacts.refused(peer));
      },
      onForgotten: (peer) => forgotten.push(peer),
    });
    await test({ world, contacts, catalog, dialled, forgotten, refusing });
  };
  await world.run(run, { maxVirtualMs: 48 * HOUR_MS });
}

describe('lost contacts', () => {
  it('are dialled at their last direct addresses until they are found', () =>
    withContacts(1, async ({ world, contacts, dialled }) => {
      contacts.add(lost, ['sim://former']);
      contacts.add(lost, ['sim://last', AT_RELAY]);
      await world.sleep(2_000);
      contacts.delete(lost);
      await world.sleep(60_000);
      expect(dialled).toEqual([['sim://last']]);
    }));

  it('are remembered, but not dialled, if they only have addresses at relays', () =>
    withContacts(1, async ({ world, contacts, dialled }) => {
      contacts.add(lost, [AT_RELAY]);
      await world.sleep(60_000);
      expect(dialled).toEqual([]);
      expect(contacts.has(lost)).toBe(true);
    }));

  it('are forgotten if they have no address', () =>
    withContacts(1, async ({ contacts }) => {
      contacts.add(lost, []);
      expect(contacts.has(lost)).toBe(false);
    }));

  it.each([
    { members: 8, missing: 1, share: 1 },
    { members: 80, missing: 1, share: 0.1 },
    { members: 80, missing: 10, share: 1 },
  ])('are dialled in $share of the intervals with $members known and $missing lost peers', (row) =>
    withContacts(row.members, async ({ world, contacts, dialled }) => {
      for (let index = 0; index < row.missing; index++) contacts.add(peerId(index), [`sim://n${index}`]);
      await world.sleep(HOUR_MS);
      expect(dialled.length / INTERVALS).toBeCloseTo(row.share, 1);
    }),
  );

  it('are dialled less and less often while their hosts refuse, which does not delay another peer', () =>
    withContacts(1, async ({ world, contacts, dialled, refusing }) => {
      refusing.add(lost);
      contacts.add(lost, ['sim://crashed']);
      await world.sleep(15_000);
      expect(dialled.length).toBeGreaterThan(7);
      await world.sleep(HOUR_MS);
      dialled.length = 0;
      await world.sleep(HOUR_MS);
      expect(dialled.length).toBeGreaterThan(100);
      expect(dialled.length).toBeLessThanOrEqual(120);
      dialled.length = 0;
      await world.until(() => dialled.length > 0, { withinMs: 40_000 });
      await world.sleep(5_000);
      contacts.add(member, ['sim://partitioned']);
      await world.sleep(2_000);
      expect(dialled.at(-1)).toEqual(['sim://partitioned']);
    }));

  it('are dialled in each interval by a node that is alone, also if their hosts refuse', () =>
    withContacts(0, async ({ world, contacts, dialled, refusing }) => {
      refusing.add(lost);
      contacts.add(lost, ['sim://crashed']);
      await world.sleep(HOUR_MS);
      expect(dialled.length / INTERVALS).toBeCloseTo(1, 1);
    }));

  it('are forgotten without a dial when another member has their addresses', () =>
    withContacts(1, async ({ world, contacts, catalog, dialled, forgotten }) => {
      contacts.add(lost, [`sim://host/${lost}`]);
      catalog.set(member, [`sim://host/${member}`]);
      await world.sleep(2_000);
      expect({ dialled, forgotten }).toEqual({ dialled: [], forgotten: [lost] });
    }));

  it.each([
    ['only some of their addresses', ['sim://local']],
    ['another port', ['sim://local:2', 'sim://host:2']],
    ['their addresses behind a NAT', ['sim://local', 'sim://host', AT_RELAY]],
  ])('are still dialled when another member has %s', (_, addresses) =>
    withContacts(1, async ({ world, contacts, catalog, dialled }) => {
      contacts.add(lost, ['sim://local', 'sim://host']);
      catalog.set(member, addresses);
      await world.sleep(2_000);
      expect(dialled).toHaveLength(1);
    }),
  );

  it('are remembered for longer than a day while the node is alone', () =>
    withContacts(0, async ({ world, contacts, catalog, forgotten }) => {
      contacts.add(lost, ['sim://host']);
      await world.sleep(25 * HOUR_MS);
      expect(contacts.has(lost)).toBe(true);
      catalog.set(member, []);
      await world.sleep(2_000);
      expect(forgotten).toEqual([lost]);
    }));

  it('are forgotten after a day', () =>
    withContacts(1, async ({ world, contacts, forgotten }) => {
      contacts.add(lost, ['sim://host']);
      await world.sleep(12 * HOUR_MS);
      contacts.add(peerId('later'), ['sim://later']);
      await world.sleep(12 * HOUR_MS);
      expect(forgotten).toEqual([]);
      await world.sleep(2_000);
      expect(forgotten).toEqual([lost]);
    }));

  it('are limited to 1,024, and the one that was lost first is removed', () =>
    withContacts(1, async ({ contacts, forgotten }) => {
      for (const index of [...Array(1_024).keys(), 0, 1_024])
        contacts.add(peerId(index), [`sim://n${index}`]);
      expect(forgotten).toEqual([peerId(1)]);
      expect(contacts.has(peerId(1))).toBe(false);
    }));
});
