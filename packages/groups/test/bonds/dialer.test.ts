import type { PeerInfo } from '@mosaik/discovery';
import { createScope, type PeerId, sleep, type WaitOptions } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { Dialer } from '../../src/bonds/dialer.ts';
import { bondSettings } from '../../src/bonds/options.ts';
import { inWorld } from '../support/world.ts';

const SELF = 'local';
const PEERS = Array.from({ length: 20 }, (_, index) => ({ peer: `peer ${index}`, process: 1 }) as PeerInfo);

interface Fixture {
  readonly dialer: Dialer;
  /** Returns the peers that are dialled when these are wanted. */
  readonly dial: (peers?: readonly PeerInfo[]) => readonly string[];
  readonly finishDials: () => Promise<void>;
}

async function withDialer({ dialMs = 100, voter = '' }, test: (fixture: Fixture) => unknown): Promise<void> {
  await inWorld({ seed: 1 }, async (world) => {
    const { runtime } = world;
    await using scope = createScope({ runtime, name: 'test', onError: () => {} });
    const dialled: PeerId[] = [];
    const open = (peer: PeerId, _: unknown, options: WaitOptions): Promise<object> => {
      dialled.push(peer);
      return sleep(runtime, dialMs, options).then(() => ({}));
    };
    const transport = { runtime, local: { peerId: SELF }, open } as unknown as Transport;
    const isVoter = (peer: PeerId): boolean => peer === voter;
    const dialer = new Dialer({ scope, transport, settings: bondSettings(), isVoter, onDialled: () => {} });
    const dial: Fixture['dial'] = (peers = PEERS) => {
      dialer.want(peers);
      return dialled.splice(0);
    };
    await test({ dialer, dial, finishDials: () => world.sleep(dialMs + 1) });
  });
}

describe('a member of a large group', () => {
  it('dials four peers at once', () =>
    withDialer({}, async ({ dial, finishDials }) => {
      expect([dial().length, dial().length]).toEqual([4, 0]);
      await finishDials();
      expect(dial()).toHaveLength(4);
    }));

  it('dials one peer at a time after a slow handshake', () =>
    withDialer({ dialMs: 2_000 }, async ({ dial, finishDials }) => {
      dial();
      await finishDials();
      expect(dial()).toHaveLength(1);
    }));

  it('dials a voter without waiting for other dials', () =>
    withDialer({ voter: 'peer 0' }, ({ dial }) => {
      dial(PEERS.slice(1));
      expect(dial()).toEqual(['peer 0']);
    }));

  it('dials all peers at once if it votes', () =>
    withDialer({ voter: SELF }, ({ dial }) => expect(dial()).toHaveLength(PEERS.length)));

  it('does not wait for the dials of peers that have left the catalog', () =>
    withDialer({}, ({ dial, dialer }) => {
      const failed = dial();
      dialer.forget((peer) => !failed.includes(peer));
      expect(dial()).toHaveLength(4);
    }));
});
