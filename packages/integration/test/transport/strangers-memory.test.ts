import { randomBytes } from 'node:crypto';
import { networkId } from '@mosaik/primitives';
import { formatPass, issuePass } from '@mosaik/transport';
import { admissionSettings } from '@mosaik/transport/admission';
import { identityOf } from '@mosaik/transport/libp2p';
import { expect, it } from 'vitest';
import { countAnswers } from '../support/former-member.ts';
import { LOOPBACK, NETWORK, startNode, startNodeProcess } from '../support/nodes.ts';
import { connectAs, greetingOf, portOf, replay, send } from '../support/strangers.ts';
import { until } from '../support/wait.ts';
import { HOSTILE_CLIENTS } from '../support/websocket-client.ts';

const SECRET = 'a1'.repeat(32);
const ROUNDS = 6;
const AT_ONCE = { pauseMs: 0, untilMs: Number.POSITIVE_INFINITY };
const network = networkId(NETWORK);

it('a node keeps no objects of strangers and of former members', { tags: 'slow' }, async () => {
  const authority = await identityOf('authority');
  const { peerId: peer } = await identityOf('member');
  const expiresAtMs = Date.now() + 3_600_000;
  const pass = formatPass(await issuePass({ network, peer, roles: [], serial: 1, expiresAtMs }, authority));
  const access = { secrets: [SECRET], authorities: [authority.peerId], pass };
  const listen = [LOOPBACK, `${LOOPBACK}/ws`];
  await using member = await startNodeProcess({ secretKey: 'member', ...access, listen });
  await using otherMember = await startNode({ secretKey: 'otherMember', secrets: [SECRET] });
  const greeting = await greetingOf({ call: (_, address) => otherMember.connect(address) });
  const { addresses } = await member.call<{ addresses: readonly string[] }>('local');
  const webSocketPort = portOf(addresses.find((address) => address.includes('/ws')) as string);
  const { address } = member;

  const attacks: readonly (() => Promise<unknown>)[] = [
    () => send(portOf(address), randomBytes(10_000), AT_ONCE),
    () => send(portOf(address), Buffer.concat([greeting, randomBytes(200)]), AT_ONCE),
    () => send(webSocketPort, HOSTILE_CLIENTS.at(-1) as Uint8Array, AT_ONCE),
    () =>
      connectAs({ ...admissionSettings({ network }), connectionProtector: () => replay(greeting) }, address),
    () => countAnswers({ secret: SECRET, encryption: 'tls', address, passOf: async () => undefined }),
    () => countAnswers({ secret: SECRET, encryption: 'noise', address, passOf: async () => undefined }),
  ];
  const attack = async (): Promise<void> => {
    for (let n = 0; n < ROUNDS; n++) await Promise.all(attacks.map((one) => one()));
  };
  // The first attacks load code, such as that of Noise.
  await attack();
  const before = await member.call<number>('countObjects');
  await attack();
  const grown = async (): Promise<number> => (await member.call<number>('countObjects')) - before;
  // The node remembers why it has refused a peer, up to 64 times. Anything else would be more than an object for each attack.
  await until('the objects are collected', 30_000, async () => (await grown()) < ROUNDS * attacks.length);
  expect(await member.call('peers')).toEqual([]);
});
