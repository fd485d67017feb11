import {
  createDiscovery,
  type Discovery,
  peerInfo,
  TICKET_PENDING,
  type Ticket,
  type TicketCheck,
  type TicketRules,
} from '@mosaik/discovery';
import { setLogSink } from '@mosaik/primitives';
import { createWorld, type World } from '@mosaik/testing';
import type { Transport } from '@mosaik/transport';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { evidenceProtocol } from '../../src/tdx/evidence.ts';
import { EvidenceClient } from '../../src/tdx/evidence-client.ts';
import { type AttestOptions, attest, tdxRules } from '../../src/tdx/index.ts';
import { decodeTicket, type TdxTicket } from '../../src/tdx/ticket.ts';
import { build, IMAGE, validPlan } from './support/platform.ts';

let restoreLog: () => void;
beforeAll(() => {
  restoreLog = setLogSink(() => {}); // `trustedRoots` causes warnings.
});
afterAll(() => restoreLog());

const { collateral, trustedRoots } = build(validPlan());

/** Makes quotes like the CPU of a guest that runs the accepted image. */
function guestQuote(reportData: Uint8Array): Uint8Array {
  const plan = validPlan();
  plan.body.set(reportData, 520);
  return build(plan).quote;
}

const guest: AttestOptions = { quote: guestQuote, collateral };

function imageRules(): TicketRules {
  return tdxRules({ signature: 'image/1', measurements: [IMAGE], trustedRoots });
}

interface Node {
  readonly transport: Transport;
  readonly discovery: Discovery;
}

/** Runs a test with a node that checks tickets, and one that attests. */
async function withNodes(
  test: (world: World, verifier: Node, attester: Node) => Promise<void>,
): Promise<void> {
  const world = createWorld({ seed: 1 });
  const start = async (name: string, bootstrap: string[]): Promise<Node> => {
    const transport = world.host(name).transport();
    return { transport, discovery: await createDiscovery({ transport, bootstrap }) };
  };
  await world.run(async () => {
    const verifier = await start('verifier', []);
    await test(world, verifier, await start('attester', ['sim://verifier']));
  });
  if (world.errors.length > 0) throw world.errors[0]?.error;
}

/** Returns a function that returns why a peer may not have access. */
function checkOf({ discovery }: Node, rules: TicketRules = imageRules()): (peer: Node) => string | undefined {
  const check: TicketCheck = discovery.checkTickets([rules], () => {});
  return ({ discovery: { me } }) => {
    const info = discovery.catalog.get(me.peer);
    return info === undefined ? 'unknown peer' : check.refusalOf(info);
  };
}

/** Waits until the node has checked the ticket of the other one, and expects it to be invalid. */
async function expectInvalid(
  world: World,
  { discovery }: Node,
  refusalOf: (peer: Node) => string | undefined,
  attester: Node,
): Promise<void> {
  const { peer } = attester.discovery.me;
  await world.until(() => discovery.catalog.get(peer)?.tickets.length === 1);
  await world.until(() => refusalOf(attester) !== TICKET_PENDING);
  expect(refusalOf(attester)).toMatch(/no valid ticket/);
}

/** Counts the quotes that a node asks for. */
function countTransfers({ transport }: Node): () => number {
  let count = 0;
  const open = transport.open.bind(transport);
  transport.open = (peer, protocol, options) => {
    if ((protocol as unknown) === evidenceProtocol) count++;
    return open(peer, protocol, options);
  };
  return () => count;
}

describe('attest', { timeout: 60_000 }, () => {
  it('admits a node that runs an accepted image, until it is disposed', async () => {
    await withNodes(async (world, verifier, attester) => {
      const refusalOf = checkOf(verifier);
      await world.until(() => refusalOf(attester)?.startsWith('no valid ticket') === true);
      const attested = await attest(attester, guest);
      await world.until(() => refusalOf(attester) === undefined, { withinMs: 1_000 });
      attested[Symbol.dispose]();
      await world.until(() => refusalOf(attester) !== undefined, { withinMs: 1_000 });
    });
  });

  it('renews its ticket without an interruption', async () => {
    await withNodes(async (world, verifier, attester) => {
      const refusalOf = checkOf(verifier);
      await attest(attester, { ...guest, lifetimeMs: 60_000 });
      await world.until(() => refusalOf(attester) === undefined);
      const first = attester.discovery.me.tickets[0];
      for (let second = 0; second < 100; second++) {
        await world.sleep(1_000);
        expect(refusalOf(attester)).toBeUndefined();
      }
      expect(attester.discovery.me.tickets).toHaveLength(1);
      expect(attester.discovery.me.tickets[0]).not.toEqual(first);
    });
  });

  it('sends its quote once to each node, however many rules check it', async () => {
    await withNodes(async (world, verifier, attester) => {
      const transfers = countTransfers(verifier);
      const checks = [checkOf(verifier), checkOf(verifier), checkOf(verifier)];
      await attest(attester, guest);
      await world.until(() => checks.every((refusalOf) => refusalOf(attester) === undefined));
      await world.sleep(60_000);
      expect(checks.map((refusalOf) => refusalOf(attester))).toEqual([undefined, undefined, undefined]);
      expect(transfers()).toBe(1);
    });
  });

  it('lets a node check its own ticket, so that it can create a group that requires one', async () => {
    await withNodes(async (world, _verifier, attester) => {
      await attest(attester, guest);
      const { discovery } = attester;
      await world.until(() => discovery.me.tickets.length === 1);
      const check = discovery.checkTickets([imageRules()], () => {});
      await check.settled(discovery.me.peer);
      expect(check.refusalOf(peerInfo(discovery.me, undefined))).toBeUndefined();
    });
  });

  it('does not admit a node with the quote of another one', async () => {
    await withNodes(async (world, verifier, attester) => {
      const refusalOf = checkOf(verifier);
      let stolen: Uint8Array | undefined;
      await attest(verifier, {
        ...guest,
        quote: (reportData) => {
          stolen = guestQuote(reportData);
          return stolen;
        },
      });
      await attest(attester, { ...guest, quote: () => stolen ?? new Uint8Array() });
      await expectInvalid(world, verifier, refusalOf, attester);
    });
  });

  it('limits how often a peer can cause a transfer', async () => {
    await withNodes(async (world, verifier, attester) => {
      const transfers = countTransfers(verifier);
      const refusalOf = checkOf(verifier);
      // Each ticket is renewed after a second.
      await attest(attester, { ...guest, lifetimeMs: 1_500 });
      for (let second = 0; second < 40; second++) {
        await world.sleep(1_000);
        refusalOf(attester);
      }
      expect(transfers()).toBeLessThanOrEqual(10 + 4);
    });
  });

  it('limits how many tickets with the same evidence it verifies', async () => {
    await withNodes(async (world, verifier, attester) => {
      await attest(attester, guest);
      await world.until(
        () => verifier.discovery.catalog.get(attester.discovery.me.peer)?.tickets.length === 1,
      );
      const { hash, endMs } = decodeTicket(attester.discovery.me.tickets[0] as Ticket) as TdxTicket;
      const client = EvidenceClient.of(verifier.transport);
      const requests = Array.from({ length: 64 }, (_, index) =>
        client.get(attester.discovery.me.peer, { hash, endMs: endMs + index }),
      );
      const granted = (await Promise.allSettled(requests)).filter(({ status }) => status === 'fulfilled');
      expect(granted.length).toBeGreaterThan(0);
      expect(granted.length).toBeLessThanOrEqual(10);
    });
  });

  it('refuses a node whose evidence does not arrive, and asks again', async () => {
    await withNodes(async (world, verifier, attester) => {
      const refusalOf = checkOf(verifier);
      let isSilent = true;
      const accept = attester.transport.accept.bind(attester.transport);
      attester.transport.accept = (protocol, handler, limits) =>
        accept(protocol, (link) => (isSilent ? undefined : handler(link)), limits);
      await attest(attester, guest);
      await expectInvalid(world, verifier, refusalOf, attester);
      isSilent = false;
      await world.until(() => refusalOf(attester) === undefined, { withinMs: 20_000 });
    });
  });

  it('reports at once that it does not run in a guest', async () => {
    await withNodes(async (_, verifier) => {
      const quote = () => Promise.reject(new Error('no guest'));
      await expect(attest(verifier, { quote })).rejects.toThrow('no guest');
      expect(verifier.discovery.me.tickets).toEqual([]);
    });
  });
});
