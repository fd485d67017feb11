import { setLogSink, sleep, textCodec, uniqueId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { type Link, protocol } from '@mosaik/transport';
import { afterEach, describe, expect, it } from 'vitest';
import {
  type Discovery,
  type PeerInfo,
  requireTickets,
  type Ticket,
  type TicketCheck,
  type TicketRules,
  ticketRules,
} from '../../src/index.ts';
import { inWorld, isConverged, type Node, startNode } from '../sim/cluster.ts';

const Pass = uniqueId('test.pass');

function ticketOf(text: string, expiresAtMs?: number): Ticket {
  return { class: Pass, data: new TextEncoder().encode(text), expiresAtMs };
}

async function pair(world: World): Promise<[Node, Node]> {
  const a = await startNode(world.host('a'));
  const b = await startNode(world.host('b'), { bootstrap: ['sim://a'] });
  await world.until(() => isConverged([a, b]), { withinMs: 2_000 });
  return [a, b];
}

/** Checks the tickets of a peer of `at`, whenever they may have changed. */
function follow(
  at: Discovery,
  peer: Discovery,
  rules: Partial<TicketRules>,
): { check: TicketCheck; refusal: () => string | undefined } {
  const all = [{ signature: 'test/1', class: Pass, isValid: () => true, ...rules }];
  let result: string | undefined;
  const review = (): void => {
    result = check.refusalOf(at.catalog.get(peer.me.peer) as PeerInfo);
  };
  const check = at.checkTickets(all, review);
  at.watch().subscribe(review);
  review();
  return { check, refusal: () => result };
}

let restoreLog = (): void => {};
afterEach(() => restoreLog());

/** Starts two nodes, of which the second has a ticket, and collects the lines of the log. */
async function loggedPair(world: World) {
  const lines: string[] = [];
  restoreLog = setLogSink(({ message }) => lines.push(message));
  const [a, b] = await pair(world);
  b.discovery.addTicket(ticketOf('a'));
  await world.sleep(1_000);
  return { a, b, lines };
}

describe('ticket rules', () => {
  it('that throw refuse the peer, report the error, and run again later', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { a, b, lines } = await loggedPair(world);
      let isBroken = true;
      const { refusal } = follow(a.discovery, b.discovery, {
        isValid: () => {
          if (isBroken) throw new Error('no database');
          return true;
        },
      });
      expect(refusal()).toMatch(/^no valid ticket of class /);
      expect(lines.join()).toContain('the ticket rules "test/1" have failed: no database');
      expect(a.transport.metrics.snapshot()['mosaik.tickets.failed']).toMatchObject([{ value: 1 }]);
      isBroken = false;
      await world.until(() => refusal() === undefined, { withinMs: 11_000 });
    }));

  it('that have thrown within the same second run again together', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { a, b } = await loggedPair(world);
      await world.sleep(1_010 - (a.discovery.wallNow() % 1_000));
      const callsAtMs: number[] = [];
      const isValid = (): boolean => {
        callsAtMs.push(world.now);
        throw new Error('no database');
      };
      for (const signature of ['test/1', 'test/2']) {
        follow(a.discovery, b.discovery, { signature, isValid });
        await world.sleep(400);
      }
      await world.until(() => callsAtMs.length === 4);
      expect(callsAtMs[3]).toBeCloseTo(callsAtMs[2] as number, -1);
    }));

  it('report the error of a listener that throws when an answer has arrived', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { a, b, lines } = await loggedPair(world);
      const rules = { signature: 'test/1', class: Pass, isValid: async () => true };
      const check = a.discovery.checkTickets([rules], () => {
        throw new Error('bad listener');
      });
      check.refusalOf(a.discovery.catalog.get(b.discovery.me.peer) as PeerInfo);
      await world.until(() => lines.join().includes('a listener has thrown: Error: bad listener'));
    }));

  it('that never answer refuse the peer after five seconds', () =>
    inWorld({ seed: 2 }, async (world) => {
      restoreLog = setLogSink(() => {});
      const [a, b] = await pair(world);
      b.discovery.addTicket(ticketOf('a'));
      await world.sleep(1_000);
      const { check, refusal } = follow(a.discovery, b.discovery, { isValid: () => new Promise(() => {}) });
      expect(refusal()).toBe('the ticket has not been checked yet');
      const startedAtMs = world.now;
      await check.settled(b.discovery.me.peer);
      expect(world.now - startedAtMs).toBeCloseTo(5_000, -2);
      await world.until(() => refusal()?.startsWith('no valid ticket') === true, { withinMs: 10 });
    }));

  it('that are asynchronous do not interrupt the access while a renewed ticket is checked', () =>
    inWorld({ seed: 3 }, async (world) => {
      restoreLog = setLogSink(() => {});
      const [a, b] = await pair(world);
      b.discovery.addTicket(ticketOf('a'));
      await world.sleep(1_000);
      const answers: ((isValid: boolean) => void)[] = [];
      const isValid = (): Promise<boolean> => new Promise((resolve) => answers.push(resolve));
      const { refusal } = follow(a.discovery, b.discovery, { isValid });
      answers[0]?.(true);
      await world.until(() => refusal() === undefined, { withinMs: 10 });
      b.discovery.replaceTicket(ticketOf('b'));
      await world.until(() => answers.length === 2, { withinMs: 1_000 });
      expect(refusal()).toBeUndefined();
      // An attacker could otherwise keep its access with one invalid ticket after the other.
      for (let index = 0; index < 6; index++) {
        b.discovery.replaceTicket(ticketOf(`invalid ${index}`));
        await world.sleep(1_000);
      }
      expect(refusal()).toBe('the ticket has not been checked in time');
      for (const answer of answers) answer(false);
      await world.until(() => refusal()?.startsWith('no valid ticket') === true, { withinMs: 1_000 });
    }));

  it('can delay the beginning of a ticket', () =>
    inWorld({ seed: 4 }, async (world) => {
      const [a, b] = await pair(world);
      b.discovery.addTicket(ticketOf('a'));
      await world.sleep(1_000);
      const fromMs = a.discovery.wallNow() + 30_000;
      const isValid = () => ({ fromMs, untilMs: fromMs + 10_000 });
      const { refusal } = follow(a.discovery, b.discovery, { isValid });
      await world.sleep(29_500);
      expect(refusal()).toMatch(/^no valid ticket/);
      await world.sleep(1_000);
      expect(refusal()).toBeUndefined();
      await world.sleep(10_000);
      expect(refusal()).toBe('ticket expired');
    }));

  it('apply to protocols of an application, and close a link when the ticket ends', () =>
    inWorld({ seed: 5 }, async (world) => {
      const [a, b] = await pair(world);
      const Chat = protocol({ name: 'test/chat', codec: textCodec });
      const accepted: Link<string>[] = [];
      const rules = ticketRules({ signature: 'test/1', class: Pass, isValid: () => true });
      a.transport.accept(
        Chat,
        requireTickets(a.discovery, rules, (link) => void accepted.push(link)),
      );
      const refused = await b.transport.open(a.discovery.me.peer, Chat);
      expect(await refused.ended).toMatchObject({
        code: 403,
        reason: expect.stringContaining('no valid ticket'),
      });
      const endsAtMs = a.discovery.wallNow() + 20_000;
      b.discovery.addTicket(ticketOf('a', endsAtMs));
      await world.sleep(1_000);
      const link = await b.transport.open(a.discovery.me.peer, Chat);
      await world.until(() => accepted.length === 1, { withinMs: 1_000 });
      expect(await link.ended).toMatchObject({ code: 403, reason: 'ticket expired' });
      expect(a.discovery.wallNow() - endsAtMs).toBeLessThan(1_000);
    }));

  it('admit a link whose peer has just received its tickets, even if one check takes longer than another', () =>
    inWorld({ seed: 8 }, async (world) => {
      const [a, b] = await pair(world);
      const Chat = protocol({ name: 'test/chat', codec: textCodec });
      const rulesOf = (signature: string, delayMs: number): TicketRules => ({
        signature,
        class: Pass,
        isValid: () => sleep(world.runtime, delayMs).then(() => true),
      });
      const accepted: Link<string>[] = [];
      a.transport.accept(
        Chat,
        requireTickets(a.discovery, [rulesOf('fast/1', 10), rulesOf('slow/1', 500)], (link) => {
          accepted.push(link);
        }),
      );
      b.discovery.addTicket(ticketOf('a'));
      const link = await b.transport.open(a.discovery.me.peer, Chat);
      await world.until(() => accepted.length === 1 || link.end !== undefined, { withinMs: 2_000 });
      expect(link.end).toBeUndefined();
    }));
});

describe('keepTicket', () => {
  it('renews a ticket after two thirds of its life, a hundred times', () =>
    inWorld({ seed: 6 }, async (world) => {
      const { discovery } = await startNode(world.host('a'));
      let count = 0;
      const kept = discovery.keepTicket(() => ticketOf(`${++count}`, discovery.wallNow() + 3_000));
      await world.until(() => discovery.me.tickets.length === 1, { withinMs: 1_000 });
      let longest = 0;
      for (let step = 0; step < 2_000; step++) {
        await world.sleep(100);
        longest = Math.max(longest, discovery.me.tickets.length);
        const [ticket] = discovery.me.tickets;
        expect(ticket?.expiresAtMs).toBeGreaterThan(discovery.wallNow());
      }
      expect(longest).toBe(1);
      expect(count).toBeGreaterThanOrEqual(100);
      kept[Symbol.dispose]();
      await world.until(() => discovery.me.tickets.length === 0, { withinMs: 1_000 });
    }));

  it('spreads the renewals of tickets that were issued together', () =>
    inWorld({ seed: 6 }, async (world) => {
      const { discovery } = await startNode(world.host('a'));
      const startedAt = world.now;
      const times: number[] = [];
      for (let index = 0; index < 20; index++)
        discovery.keepTicket(() => {
          times.push(world.now - startedAt);
          return ticketOf(`${index}`, discovery.wallNow() + 900_000);
        });
      await world.sleep(601_000);
      expect(times).toHaveLength(40);
      expect(times[20]).toBeGreaterThanOrEqual(540_000);
      expect(times[20]).toBeLessThan(560_000);
    }));

  it('renews a ticket soon after the wall clock has advanced without the timers, as after sleep', () =>
    inWorld({ seed: 6 }, async (world) => {
      const host = world.host('a');
      const { discovery } = await startNode(host);
      using _ = discovery.keepTicket(() => ticketOf('a', discovery.wallNow() + 3_600_000));
      await world.sleep(60_000);
      host.setClock(2 * 3_600_000);
      await world.sleep(11_000);
      expect(discovery.me.tickets[0]?.expiresAtMs).toBeGreaterThan(discovery.wallNow());
    }));

  it('reports a failure, and keeps the former ticket until a new one arrives', () =>
    inWorld({ seed: 7 }, async (world) => {
      const lines: string[] = [];
      restoreLog = setLogSink(({ message }) => lines.push(message));
      const { discovery } = await startNode(world.host('a'));
      let isBroken = false;
      using _ = discovery.keepTicket(async () => {
        if (isBroken) throw new Error('the issuer is down');
        return ticketOf('a', discovery.wallNow() + 60_000);
      });
      await world.sleep(1_000);
      isBroken = true;
      await world.sleep(45_000);
      expect(discovery.stats.ticketProblems).toEqual(['the issuer is down']);
      expect(discovery.me.tickets).toHaveLength(1);
      const reports = (): readonly string[] => lines.filter((line) => line.endsWith('the issuer is down'));
      expect(reports()).toHaveLength(1);
      isBroken = false;
      await world.until(() => discovery.stats.ticketProblems.length === 0, { withinMs: 61_000 });
      isBroken = true;
      await world.until(() => reports().length === 2, { withinMs: 61_000 });
    }));
});

it('ticket checks without rules are shared, and admit all peers after one of their owners has ended', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [owner, other] = await pair(world);
    const [ended, check] = [
      owner.discovery.checkTickets([], () => {}),
      owner.discovery.checkTickets([], () => {}),
    ];
    expect(check).toBe(ended);
    ended[Symbol.dispose]();
    const info = owner.discovery.catalog.get(other.discovery.me.peer) as PeerInfo;
    await check.settled(info.peer);
    const refusals: unknown[] = [];
    await check.inSlices([info], (peer) => refusals.push(check.refusalOf(peer)));
    expect(refusals).toEqual([undefined]);
  }));
