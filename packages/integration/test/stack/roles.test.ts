import { bytesCodec, decodeCbor, encodeCbor, idToBytes, networkId } from '@mosaik/primitives';
import { formatPass, issuePass, type Link, protocol, type Transport } from '@mosaik/transport';
import { identityOf } from '@mosaik/transport/libp2p';
import { memory, Network } from 'mosaik';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Double, FLOODS, Ticks } from '../support/floods.ts';
import { LOOPBACK, NETWORK, startNode } from '../support/nodes.ts';
import { signedEntry } from '../support/wire.ts';

/** Codes of streams, stores and functions. */
const NOT_ALLOWED = [10403, 40403, 50403];

const network = networkId(NETWORK);
const authority = await identityOf('authority');

/** Options of a node with this role. */
async function optionsOf(role: string) {
  const { peerId: peer } = await identityOf(role);
  const claims = { network, peer, roles: [role], serial: 1, expiresAtMs: Date.now() + 3_600_000 };
  const pass = formatPass(await issuePass(claims, authority));
  return { secretKey: role, secrets: ['a1'.repeat(32)], authorities: [authority.peerId], pass };
}

/** Returns the code with which a link ends. */
async function endOf(link: Link<Uint8Array>): Promise<unknown> {
  const end = await link.ended;
  return 'code' in end ? end.code : end.kind;
}

const raw = (name: string, version: number) => protocol({ name, version, codec: bytesCodec });

/** Requests data or a call from a node, with any entry. Returns the code of the refusal. */
const REQUESTS: Readonly<
  Record<string, (attacker: Transport, victim: Network, entry: Uint8Array) => Promise<unknown>>
> = {
  'call a function': async (attacker, victim, entry) => {
    await using link = await attacker.open(victim.local.peerId, raw('function', 4));
    await link.send(Uint8Array.of(1, 0, 0, 0, 0, ...entry));
    await link.send(FLOODS['function/4']?.(1) as Uint8Array);
    const answer = await link.receive();
    return (decodeCbor((answer as Uint8Array).subarray(5)) as unknown[])[0];
  },
  'read a stream': async (attacker, victim, entry) => {
    await using link = await attacker.open(victim.local.peerId, raw('stream', 5));
    await link.send(Uint8Array.of(1, ...encodeCbor([idToBytes(Ticks.id), null, entry])));
    return await endOf(link);
  },
  'read a store': async (attacker, victim, entry) => {
    await using link = await attacker.open(victim.local.peerId, raw('store/log', 7));
    await link.send(Uint8Array.of(1, ...encodeCbor([idToBytes(Ticks.id), entry, null])));
    return await endOf(link);
  },
};

describe('a member without the required role', () => {
  let victim: Network;
  let operator: Network;
  let attacker: Transport;
  let entries: Readonly<Record<string, Uint8Array>>;

  beforeAll(async () => {
    const acceptIf = (peer: { hasRole(role: string): boolean }): boolean => peer.hasRole('operator');
    victim = await Network.create(NETWORK, { ...(await optionsOf('service')), listen: [LOOPBACK] });
    victim.functions.handler(Double, (n) => 2 * n, { requireIf: acceptIf });
    victim.streams.producer(Ticks, { acceptIf });
    await victim.store.retain(Ticks, { storage: memory(), acceptIf });
    const bootstrap = victim.local.addresses.value;
    operator = await Network.create(NETWORK, {
      ...(await optionsOf('operator')),
      listen: [LOOPBACK],
      bootstrap,
    });
    attacker = await startNode(await optionsOf('guest'));
    await attacker.connect(bootstrap[0] as string);
    const now = Date.now();
    const own = { peer: attacker.local.peerId, network, start: now, update: now };
    const passOf = (node: Transport) => ({ fields: { m: node.membership.own.value?.bytes } });
    entries = {
      'its own entry': await signedEntry(attacker, { ...own, ...passOf(attacker) }),
      'the entry of an operator': operator.discovery.signedMe,
      'the pass of an operator': await signedEntry(attacker, { ...own, ...passOf(operator.transport) }),
      'no entry': new Uint8Array(),
    };
  });

  afterAll(async () => {
    await Promise.all([attacker?.close(), operator?.close(), victim?.close()]);
  });

  it.each(Object.entries(REQUESTS))('cannot %s with the identity of an operator', async (_, request) => {
    for (const [name, entry] of Object.entries(entries))
      expect(NOT_ALLOWED, name).toContain(await request(attacker, victim, entry));
  });

  it('does not keep an operator out', async () => {
    expect(await operator.functions.caller(Double)(4)).toBe(8);
  });
});
