import type { Ticket, TicketCheck, TicketRules } from '@mosaik/discovery';
import { deriveId, idToBytes, type PeerId, uniqueId } from '@mosaik/primitives';
import { Counter, NoOp } from '@mosaik/state-machine';
import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { createGroups } from '../../src/groups.ts';
import { type Base, inWorld, startBase } from '../support/world.ts';

const Seat = uniqueId('test.seat');
const OPERATOR = uniqueId('what only the operator knows');

const seatOf = (peer: PeerId): Uint8Array => idToBytes(deriveId(OPERATOR, peer));

function rules(overrides: Partial<TicketRules> = {}): TicketRules {
  return {
    signature: 'test.seats/1',
    class: Seat,
    isValid: ({ data }, { peer }) => seatOf(peer).join() === data.join(),
    ...overrides,
  };
}

function give({ discovery }: Base, to: Base, overrides: Partial<Ticket> = {}): void {
  discovery.addTicket({ class: Seat, data: seatOf(to.discovery.me.peer), ...overrides });
}

async function inGroup(bases: readonly Base[], ticketRules: TicketRules | string = rules()) {
  const join = (base: Base) => createGroups(base).join({ key: 'k', machine: NoOp, ticketRules });
  return await Promise.all(bases.map(join));
}

describe('ticket rules', () => {
  it('are rarely consulted in an idle group, which still notices the end of a ticket within a second', () =>
    inWorld({ seed: 1 }, async (world) => {
      const bases = [await startBase(world.host('n0'), []), await startBase(world.host('n1'), ['sim://n0'])];
      const [a, b] = bases as [Base, Base];
      const expiresAtMs = b.discovery.wallNow() + 300_000;
      give(a, a);
      give(b, b, { expiresAtMs });
      using checks = vi.spyOn(a.discovery, 'checkTickets');
      const [atA] = await inGroup(bases);
      await world.sleep(60_000);
      using lookUp = vi.spyOn(checks.mock.results[0]?.value as TicketCheck, 'refusalOf');
      await world.sleep(expiresAtMs - b.discovery.wallNow() - 100);
      expect(lookUp.mock.calls.length).toBeLessThan(100);
      expect(atA?.stats.bonds).toBe(1);
      await world.sleep(1_100);
      expect(atA?.stats.bonds).toBe(0);
    }));

  it('end the bond of a member that keeps a check pending after its ticket has expired', () =>
    inWorld({ seed: 1 }, async (world) => {
      const bases = [await startBase(world.host('n0'), []), await startBase(world.host('n1'), ['sim://n0'])];
      const [a, b] = bases as [Base, Base];
      const expiresAtMs = b.discovery.wallNow() + 20_000;
      give(a, a);
      give(b, b, { expiresAtMs });
      const slow = rules({ isValid: (...args) => world.sleep(1_500).then(() => rules().isValid(...args)) });
      const [atA] = await inGroup(bases, slow);
      await world.until(() => atA?.stats.bonds === 1, { withinMs: 10_000 });
      for (let count = 0; b.discovery.wallNow() < expiresAtMs + 1_000; count++) {
        b.discovery.replaceTicket(
          { class: Seat, data: Uint8Array.of(count) },
          ({ data }) => data.length === 1,
        );
        await world.sleep(500);
      }
      expect(atA?.stats.bonds).toBe(0);
    }));

  it('admit a member with a valid ticket, and no other one', () =>
    inWorld({ seed: 1 }, async (world) => {
      const bases: Base[] = [];
      for (const name of ['n0', 'n1', 'n2', 'n3', 'n4'])
        bases.push(await startBase(world.host(name), name === 'n0' ? [] : ['sim://n0']));
      const [a, b, none, borrowed, other] = bases as [Base, Base, Base, Base, Base];
      give(a, a);
      give(b, b);
      give(borrowed, b);
      give(other, other, { class: uniqueId('another') });
      const groups = await inGroup(bases);
      const [atA, atB] = groups;
      await world.until(() => atA?.stats.bonds === 1 && atB?.stats.bonds === 1, { withinMs: 5_000 });
      await world.sleep(10_000);
      expect(groups.map((group) => group.stats.bonds)).toEqual([1, 1, 0, 0, 0]);
      give(none, none);
      await world.until(() => groups[2]?.stats.bonds === 2, { withinMs: 10_000 });
    }));

  it('remove a member whose ticket has expired', () =>
    inWorld({ seed: 2 }, async (world) => {
      const a = await startBase(world.host('n0'), []);
      const b = await startBase(world.host('n1'), ['sim://n0']);
      give(a, a);
      give(b, b, { expiresAtMs: world.runtime.wallNow() + 20_000 });
      const [atA, atB] = await inGroup([a, b]);
      await world.until(() => atA?.stats.bonds === 1, { withinMs: 5_000 });
      await world.sleep(14_000);
      expect(atA?.stats.bonds).toBe(1);
      await world.until(() => atA?.stats.bonds === 0 && atB?.stats.bonds === 0, { withinMs: 8_000 });
    }));

  it('end the membership of a peer within a second after its ticket expires, even if it has left the catalog', () =>
    inWorld({ seed: 6 }, async (world) => {
      const a = await startBase(world.host('n0'), []);
      const b = await startBase(world.host('n1'), ['sim://n0']);
      const expiresAtMs = world.runtime.wallNow() + 20_000;
      give(a, a);
      give(b, b, { expiresAtMs });
      const [atA] = await inGroup([a, b]);
      await world.until(() => atA?.stats.bonds === 1, { withinMs: 5_000 });
      await b.discovery.close();
      await world.sleep(expiresAtMs - world.runtime.wallNow());
      expect(a.discovery.catalog.get(b.discovery.me.peer)).toBeUndefined();
      expect(atA?.stats.bonds).toBe(1);
      await world.until(() => atA?.stats.bonds === 0, { withinMs: 1_000 });
    }));

  it('check a ticket once, although entries are announced every 15 s', () =>
    inWorld({ seed: 3 }, async (world) => {
      const a = await startBase(world.host('n0'), []);
      const b = await startBase(world.host('n1'), ['sim://n0']);
      give(a, a);
      give(b, b);
      let asked = 0;
      const counting = rules({
        isValid: (ticket, peer) => {
          asked++;
          return rules().isValid(ticket, peer);
        },
      });
      const [atA] = await inGroup([a, b], counting);
      await world.until(() => atA?.stats.bonds === 1, { withinMs: 5_000 });
      await world.sleep(60_000);
      // Each of the two members checks the ticket of the other one, and its own.
      expect(asked).toBe(4);
    }));

  it('admit no member if they fail', () =>
    inWorld({ seed: 5 }, async (world) => {
      const a = await startBase(world.host('n0'), []);
      const b = await startBase(world.host('n1'), ['sim://n0']);
      give(a, a);
      give(b, b);
      const failing = rules({
        signature: 'test.failing/1',
        isValid: () => {
          throw new Error('no way to check');
        },
      });
      const [atA] = await inGroup([a, b], failing);
      await world.sleep(5_000);
      expect(atA?.stats.bonds).toBe(0);
      expect(atA?.why()).toMatchObject({
        code: 'refused',
        text: expect.stringMatching(/^this member does not accept \S+: no valid ticket of class /),
      });
    }));

  it('are part of the group id: a member with other rules is in another group', () =>
    inWorld({ seed: 4 }, async (world) => {
      const base = await startBase(world.host('n0'), []);
      const ids = new Set<string>();
      for (const ticketRules of [
        undefined,
        'a text',
        rules(),
        rules({ signature: 'test.seats/2' }),
        rules({ class: uniqueId('another') }),
      ]) {
        const groups = createGroups(base);
        ids.add((await groups.join({ key: 'k', machine: NoOp, ticketRules })).id);
        await groups.close();
      }
      expect(ids.size).toBe(5);
    }));
});

describe.each(['ticketRules', 'writerTicketRules'])('with slow %s', (option) => {
  async function startSlowly(world: World) {
    const bases = [await startBase(world.host('n0'), []), await startBase(world.host('n1'), ['sim://n0'])];
    const slow = rules({ isValid: (...args) => world.sleep(500).then(() => rules().isValid(...args)) });
    const join = (base: Base) => createGroups(base).join({ key: 'k', machine: Counter, [option]: slow });
    return { bases: bases as [Base, Base], join };
  }

  it('the only voter hands over to a member whose ticket it is still checking', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { bases, join } = await startSlowly(world);
      for (const base of bases) give(base, base);
      const first = await join(bases[0]);
      await first.execute({ add: 2 });
      const second = await join(bases[1]);
      await world.sleep(100);
      await first.close();
      const read = second.query(null, 'strong');
      expect(await Promise.race([read, world.sleep(5_000)])).toMatchObject({ result: 2 });
    }));

  it('an idle member writes after its ticket was renewed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { bases, join } = await startSlowly(world);
      const [base] = bases;
      give(base, base, { expiresAtMs: base.discovery.wallNow() + 10_000 });
      const group = await join(base);
      await world.sleep(5_000);
      give(base, base, { expiresAtMs: base.discovery.wallNow() + 60_000 });
      await world.sleep(10_000);
      expect(await group.execute({ add: 1 })).toMatchObject({ result: 1 });
    }));
});
