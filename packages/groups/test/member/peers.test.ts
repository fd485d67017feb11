import type { PeerInfo } from '@mosaik/discovery';
import type { PeerId } from '@mosaik/primitives';
import type { Incarnation } from '@mosaik/raft-log';
import { expect, it } from 'vitest';
import type { Bond } from '../../src/bonds/bond.ts';
import { Peers } from '../../src/member/peers.ts';
import { memberId } from '../../src/wire/member.ts';
import { encodeStatus } from '../../src/wire/status.ts';

const peerAt = (index: number): PeerId => index.toString(16).padStart(64, '0') as PeerId;
const memberAt = (index: number) => memberId(peerAt(index), '00'.repeat(16) as Incarnation);

function bondWith(peer: PeerId, index: number): Bond {
  const status = encodeStatus({
    member: memberAt(index),
    lineage: undefined,
    isEstablished: false,
    knowsVoters: false,
    preference: 'normal',
    isLeaving: false,
    isEphemeral: false,
    isCutOff: false,
    isLeaderless: false,
    isDiskStalled: false,
    cannotMigrate: false,
    hasBacklog: false,
    reach: 0,
    version: 1,
    activeVersion: 1,
    acknowledged: [],
    ends: [],
    maxVoters: 0,
  });
  return { peer, status, isWriter: true } as Bond;
}

it('a member whose node has a new key stays connected while thousands of others join and leave', () => {
  const peers = new Peers();
  const rekeyed = bondWith(peerAt(1), 0);
  peers.reported(rekeyed, 0);
  for (let index = 2; index < 2_000; index++) {
    const guest = bondWith(peerAt(index), index);
    peers.reported(guest, index);
    peers.ended(guest, { kind: 'left', code: 0 }, index);
  }
  expect(peers.of(memberAt(0))?.bond).toBe(rekeyed);
  peers.ended(rekeyed, { kind: 'lost', code: 0 }, 5_000);
  peers.reported(bondWith(peerAt(2_000), 2_000), 5_001);
  expect(peers.goneAtMs(memberAt(0), 6_000)).toBe(5_000);
});

it.for([undefined, { process: 2 }])(
  'detects a restart although the catalog had %o at the last status',
  (info) => {
    const peers = new Peers();
    const bond = bondWith(peerAt(1), 1);
    peers.reported(bond, 0, { process: 1 });
    peers.reported(bond, 1, info);
    peers.ended(bond, { kind: 'left', code: 0 }, 2);
    expect(peers.hasRestarted({ peer: bond.peer, process: 1 })).toBe(false);
    expect(peers.hasRestarted({ peer: bond.peer, process: 2 })).toBe(true);
  },
);

it('a member forgets former members unless they are recent, in the configuration or in the catalog', () => {
  const peers = new Peers();
  const configuration = { voters: [memberAt(0)], learners: [memberAt(1)] };
  const catalog = { get: (peer: PeerId) => (peer === peerAt(2) ? ({} as PeerInfo) : undefined) };
  const remembered = (): number[] =>
    [...Array(500).keys()].filter((index) => peers.isLeaving(memberAt(index)));
  for (let index = 0; index < 500; index++) {
    const [bond, nowMs] = [bondWith(peerAt(index), index), index * 60_000];
    peers.reported(bond, nowMs);
    peers.ended(bond, { kind: 'left', code: 0 }, nowMs);
    peers.forgetFormer(nowMs, { configuration }, catalog);
    expect(peers.leftAfter(nowMs - 300_000).length).toBe(Math.min(5, index + 1));
  }
  expect(remembered().filter((index) => index < 475)).toEqual([0, 1, 2]);
  expect([0, 1, 2, 3].map((index) => peers.hasMet(peerAt(index)))).toEqual([true, true, true, false]);
});
