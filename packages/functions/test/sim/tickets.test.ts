import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type PeerInfo, type TicketRules, ticketRules } from '@mosaik/discovery';
import { uniqueId } from '@mosaik/primitives';
import { type World, workPerTurn } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, type Node, startNode, startNodes } from '../support/cluster.ts';

const Read = fn<number, number>('read');

const rulesOf = (name: string): TicketRules =>
  ticketRules({ signature: name, class: uniqueId(name), isValid: () => true });

function giveTicket({ discovery, host }: Node, name: string, forMs: number): void {
  const expiresAtMs = Math.round(host.runtime.wallNow()) + forMs;
  discovery.addTicket({ class: uniqueId(name), data: Uint8Array.of(1), expiresAtMs });
}

it('callers that are created for each call share one ticket check for each list of rules', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const ticketRules = rulesOf('region');
    const definitions = ['read', 'write'].map((name) =>
      fn<number, number>(name, { handlersNeed: rulesOf(name) }),
    );
    for (const definition of definitions) node.functions.handler(definition, () => 1);
    using created = vi.spyOn(node.discovery, 'checkTickets');
    for (let round = 0; round < 10; round++)
      for (const definition of definitions) node.functions.caller(definition, { ticketRules }).why();
    expect(created).toHaveBeenCalledTimes(2);
  }));

it('ticket rules that are created for each call do not stay in memory', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    giveTicket(node, 'region', 3_600_000);
    await world.sleep(1_000);
    node.functions.handler(Read, () => 1);
    const used: WeakRef<TicketRules>[] = [];
    for (let round = 0; round < 10; round++) {
      const ticketRules = rulesOf('region');
      used.push(new WeakRef(ticketRules));
      await node.functions.caller(Read, { ticketRules })(round);
    }
    await world.sleep(61_000);
    setFlagsFromString('--expose-gc');
    let kept = used.length;
    // V8 may keep objects for a while, such as those of code that it compiles in the background.
    for (let round = 0; round < 20 && kept >= 3; round++) {
      await setImmediate();
      (runInNewContext('gc') as () => void)();
      kept = used.filter((rules) => rules.deref() !== undefined).length;
    }
    expect(kept).toBeLessThan(3);
  }));

it('a long call of a caller that was idle ends when the ticket of its handler expires', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    giveTicket(node, 'region', 200_000);
    await world.sleep(1_000);
    node.functions.handler(Read, (ms) => world.sleep(ms).then(() => ms));
    const read = node.functions.caller(Read, { ticketRules: rulesOf('region'), timeoutMs: 600_000 });
    await read(0);
    await world.sleep(100_000);
    await expect(read(101_000)).rejects.toThrow('ticket expired');
    await world.sleep(2_000);
  }));

it('a call that waits for a handler with a ticket starts when its own node gets the ticket', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    node.functions.handler(Read, () => 1);
    const result = node.functions.caller(Read, { ticketRules: rulesOf('region'), timeoutMs: 5_000 })(0);
    await world.sleep(1_000);
    giveTicket(node, 'region', 60_000);
    expect(await result).toBe(1);
  }));

it('a caller that keeps the check of its tickets pending is refused, and few of its calls wait', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { server, client } = await startNodes(world, 'server', 'client');
    const Paid = uniqueId('paid');
    const isValid = (): Promise<boolean> => world.sleep(1_500).then(() => false);
    const callersNeed = ticketRules({ signature: 'paid', class: Paid, isValid });
    const Guarded = fn<number, number>('guarded', { callersNeed });
    const handler = server.functions.handler(Guarded, () => 1, { maxConcurrent: 1, maxQueued: 4 });
    const call = client.functions.caller(Guarded);
    const outcomes: Promise<unknown>[] = [];
    for (let count = 0; count < 40; count++) {
      client.discovery.replaceTicket({ class: Paid, data: Uint8Array.of(count) });
      await world.sleep(500);
      if (count === 2)
        for (let index = 0; index < 20; index++) outcomes.push(call(index).catch(() => 'refused'));
      if (count === 3) expect(handler.stats.refused).toBeGreaterThanOrEqual(15);
    }
    expect(await Promise.race([Promise.any(outcomes), world.sleep(1)])).toBe('refused');
    expect(handler.stats.ended).toBe(0);
  }));

describe('with an asynchronous check of the caller', () => {
  const Paid = uniqueId('paid');

  function guarded(world: World, checkMs: number) {
    const isValid = (): Promise<boolean> => world.sleep(checkMs).then(() => true);
    return fn<number, number>('guarded', {
      callersNeed: ticketRules({ signature: 'paid', class: Paid, isValid }),
    });
  }

  it.each([0, 100])(
    'a caller that calls %i ms after each renewal, and is otherwise idle, is always served',
    (afterMs) =>
      inWorld({ seed: 1 }, async (world) => {
        const { server, client } = await startNodes(world, 'server', 'client');
        const Guarded = guarded(world, 300);
        server.functions.handler(Guarded, (value) => value);
        const call = client.functions.caller(Guarded);
        for (let round = 0; round < 6; round++) {
          const expiresAtMs = Math.round(client.host.runtime.wallNow()) + (afterMs === 0 ? 30_000 : 90_000);
          client.discovery.replaceTicket({ class: Paid, data: Uint8Array.of(round), expiresAtMs });
          if (afterMs > 0) await world.sleep(afterMs);
          expect(await call(round)).toBe(round);
          await world.sleep(60_000);
        }
      }),
  );

  it('a call that waits for the check goes to another handler when the first one closes', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { first, second, client } = await startNodes(world, 'first', 'second', 'client');
      const Guarded = guarded(world, 2_000);
      first.functions.handler(Guarded, () => 1);
      giveTicket(client, 'paid', 60_000);
      await world.sleep(2_000);
      const result = client.functions.caller(Guarded)(0);
      await world.sleep(100);
      second.functions.handler(Guarded, () => 2);
      await first.functions.close();
      await first.transport.close();
      expect(await result).toBe(2);
    }));
});

it(
  'a call is judged by a tag that was added just before it, also while announcements are delayed',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { server, client } = await startNodes(world, 'server', 'client');
      server.functions.handler(Read, () => 1, { requireIf: (caller) => caller.hasTag('reader') });
      const read = client.functions.caller(Read);
      client.discovery.addTags(...Array.from({ length: 300 }, (_, index) => `tag ${index}`));
      await expect(read(0)).rejects.toMatchObject({ code: 'ERR_CALL_REFUSED' });
      // These changes use up the burst for large entries.
      for (let index = 0; index < 250; index++) {
        client.discovery.addTags(`other ${index}`);
        await client.discovery.pendingAnnouncement;
      }
      client.discovery.addTags('reader');
      await expect(read(0, { timeoutMs: 50 })).rejects.toMatchObject({ code: 'ERR_CALL_REFUSED' });
      expect(await read(0)).toBe(1);
    }),
);

it('a call that has left a slow queue does not go back after the ticket of that handler has expired', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, expiring, distant } = await startNodes(world, 'caller', 'expiring', 'distant');
    const Sleep = fn<number, void>('sleep', { handlersNeed: rulesOf('role') });
    const serve = ({ functions }: Node) =>
      functions.handler(Sleep, (ms) => world.sleep(ms), { maxConcurrent: 1 });
    const options = { timeoutMs: 300_000 };
    // The queue returns its call after 5 s, and the other handler refuses it 1.6 s later.
    giveTicket(expiring, 'role', 5_600);
    giveTicket(distant, 'role', 3_600_000);
    serve(expiring);
    const sleep = caller.functions.caller(Sleep);
    await sleep.when().available();
    const calls = Promise.allSettled([sleep(9_000, options), sleep(1, options)]);
    await world.sleep(100);
    const second = serve(distant);
    const requireIf = ({ peer }: PeerInfo) => peer === distant.transport.local.peerId;
    const own = distant.functions.caller(Sleep, { requireIf })(20_000, options);
    await world.sleep(1_000);
    world.faults.slow(caller.host, distant.host, { latencyMs: 800 });
    await Promise.all([calls, own]);
    expect(second.stats.ended).toBe(2);
  }));

it('a call that one handler refuses waits for the ticket check of another one', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, refusing, slow } = await startNodes(world, 'caller', 'refusing', 'slow');
    for (const node of [refusing, slow]) giveTicket(node, 'region', 3_600_000);
    refusing.functions.handler(Read, () => 1, { ticketRules: rulesOf('admin') });
    slow.functions.handler(Read, () => 2);
    await world.sleep(1_000);
    const isValid = (_: unknown, { peer }: PeerInfo) =>
      peer !== slow.discovery.me.peer || world.sleep(2_000).then(() => true);
    const rules = ticketRules({ signature: 'region', class: uniqueId('region'), isValid });
    expect(await caller.functions.caller(Read, { ticketRules: rules })(0)).toBe(2);
  }));

it(
  'a handler lets other events run while it verifies the tickets of many callers again, but starts none of their queued calls',
  { tags: 'slow' },
  () =>
    inWorld({ seed: 1 }, async (world) => {
      const { server } = await startNodes(world, 'server');
      let verify = (): boolean => true;
      const rules = ticketRules({ signature: 'pass', class: uniqueId('pass'), isValid: () => verify() });
      let running = 0;
      const finished = Promise.withResolvers<number>();
      const run = (request: number): Promise<number> => {
        running++;
        return request === 39 ? finished.promise : new Promise(() => {});
      };
      server.functions.handler(Read, run, { ticketRules: rules, maxConcurrentPerCaller: 1 });
      const calls: Promise<unknown>[] = [];
      for (let index = 0; index < 40; index++) {
        const node = await startNode(world, world.host(`caller${index}`));
        giveTicket(node, 'pass', 3_600_000);
        const read = node.functions.caller(Read, { timeoutMs: 600_000 });
        // The call of the last caller ends during the review, and makes room for its next one.
        if (index === 39) read(39).catch(() => {});
        calls.push(read(0).catch(String));
        await world.until(() => running === index + 1);
      }
      await world.sleep(100);
      const work = workPerTurn(server.host.runtime, 0.5);
      verify = () => {
        work.count();
        finished.resolve(0);
        return false;
      };
      rules.recheck();
      const outcomes = await Promise.race([Promise.all(calls.slice(0, 39)), world.sleep(100)]);
      expect(outcomes).toEqual(Array(39).fill(expect.stringContaining('ticket')));
      expect(running).toBe(40);
      expect(work.max).toBeLessThan(40);
    }),
);

it('calls that begin in the same turn as recheck go to a valid handler, and none to a revoked one', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, revoked, valid } = await startNodes(world, 'caller', 'revoked', 'valid');
    let isRevoked = false;
    const rules = ticketRules({
      signature: 'pass',
      class: uniqueId('pass'),
      isValid: (_, { peer }) => !isRevoked || peer === valid.discovery.me.peer,
    });
    for (const node of [revoked, valid]) giveTicket(node, 'pass', 3_600_000);
    const run = vi.fn(() => 1);
    revoked.functions.handler(Read, run);
    valid.functions.handler(Read, () => 2);
    const read = caller.functions.caller(Read, { ticketRules: rules });
    const readMany = (): Promise<number[]> => Promise.all(Array.from({ length: 10 }, () => read(0)));
    await world.until(() => read.why().facts['known'] === 2 && read.why().facts['unwanted'] === 0);
    expect(new Set(await readMany())).toEqual(new Set([1, 2]));
    run.mockClear();
    isRevoked = true;
    rules.recheck();
    expect(await readMany()).toEqual(Array(10).fill(2));
    expect(run).not.toHaveBeenCalled();
  }));
