import { networkId, type PeerId } from '@mosaik/primitives';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { formatPass, issuePass, type MembershipPass } from '@mosaik/transport';
import { identityOf } from '@mosaik/transport/libp2p';
import { multiaddr } from '@multiformats/multiaddr';
import { expect, it } from 'vitest';
import { startChild } from '../support/child.ts';
import { FLOODS, type FloodedOptions, flood, notFlooded } from '../support/floods.ts';
import { protocolsOf, startBareMember } from '../support/former-member.ts';
import { NETWORK, startNodeProcess } from '../support/nodes.ts';

/** Duration of each flood. */
const FLOOD_MS = isLongSimulation ? 5_000 : 50;
const SECRET = 'a1'.repeat(32);
const MIB = 1024 * 1024;

const network = networkId(NETWORK);
const authority = await identityOf('authority');
const expiresAtMs = Date.now() + 3_600_000;

function passFor(peer: PeerId): Promise<MembershipPass> {
  return issuePass({ network, peer, roles: [], serial: 1, expiresAtMs }, authority);
}

async function optionsOf(secretKey: string): Promise<FloodedOptions> {
  const { peerId } = await identityOf(secretKey);
  const pass = formatPass(await passFor(peerId));
  return { secretKey, secrets: [SECRET], authorities: [authority.peerId], pass };
}

it.runIf(isLongSimulation)(
  'a member that floods any protocol neither stops the traffic of others nor uses up memory',
  async () => {
    await using victim = await startChild('flooded', await optionsOf('flooded'));
    await using otherMember = await startNodeProcess(await optionsOf('otherMember'));
    const { peerId, address } = await victim.call<{ peerId: PeerId; address: string }>('local');
    await otherMember.call('connect', address);
    const before = await victim.call<number>('retainedBytes');
    const attacker = await startBareMember({ secret: SECRET, encryption: 'tls', passOf: passFor });
    try {
      const protocols = await protocolsOf(await attacker.dial(multiaddr(address)));
      expect(protocols.length).toBeGreaterThan(10);
      expect(notFlooded(protocols)).toEqual([]);
      for (const protocol of Object.keys(FLOODS)) {
        const ending = new AbortController();
        const flooding = flood(attacker, { address, protocol, signal: ending.signal });
        // Fails if the other member is disconnected.
        const traffic = await otherMember.call('exchange', { peer: peerId, durationMs: FLOOD_MS });
        const grownMib = ((await victim.call<number>('retainedBytes')) - before) / MIB;
        ending.abort();
        const sent = await flooding;
        if (isLongSimulation) console.log(protocol, { ...sent, traffic, grownMib });
        expect(grownMib, protocol).toBeLessThan(100);
      }
    } finally {
      await attacker.stop();
    }
  },
  300_000,
);
