import { deriveId, idToBytes, type PeerId } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { type BondMessage, decodeBondMessage, encodeBondMessage } from '../../src/bonds/codec.ts';
import { bondProtocol, bulkProtocol } from '../../src/bonds/protocol.ts';
import { GroupCode } from '../../src/codes.ts';
import { inWorld } from '../support/world.ts';
import { idOf, isFullMesh, type Node, startNode, startNodes } from './members.ts';
import {
  counted,
  expectClosed,
  HELLO,
  joinWith,
  NONCE,
  proofFor,
  readMessage,
  type Scene,
  scene,
  TOKEN,
} from './scene.ts';

describe('a peer without the key', () => {
  it('with a wrong key is refused', () =>
    scene(async (scene) => {
      await scene.link.send(HELLO);
      await scene.link.send(joinWith(proofFor(scene, 'dialler', 'another')));
      await expectClosed(scene, GroupCode.WrongProof);
    }));

  it('that returns the proof of the other side is refused', () =>
    scene(async (scene) => {
      await scene.link.send(HELLO);
      await scene.link.send(joinWith(proofFor(scene, 'acceptor')));
      await expectClosed(scene, GroupCode.WrongProof);
    }));

  it('that sends a proof from another link is refused', () =>
    scene(async (scene) => {
      const proof = proofFor(scene, 'dialler');
      const second = await scene.transport.open(scene.victim, bondProtocol);
      await readMessage(second);
      await second.send(HELLO);
      await second.send(joinWith(proof));
      expect(await second.ended).toMatchObject({ by: 'remote', code: GroupCode.WrongProof });
      scene.link.abort();
    }));

  it('receives neither a proof nor the entry of the victim before it has sent a valid proof', () =>
    scene(async (scene) => {
      await scene.link.send(HELLO);
      scene.nodes[0]?.discovery.addTags('new');
      const received = new Set<string>();
      const reading = (async () => {
        for await (const bytes of scene.link) received.add(decodeBondMessage(bytes).kind);
      })();
      await scene.world.sleep(2_000);
      scene.link.abort();
      await reading.catch(() => {});
      expect([...received]).toEqual([]);
    }));

  it('cannot send anything to the group', () =>
    scene(async (scene) => {
      await scene.link.send(HELLO);
      for (let channel = 0; channel < 10; channel++) {
        await scene.link.send(encodeBondMessage({ kind: 'message', channel, payload: TOKEN }));
        await scene.link.send(encodeBondMessage({ kind: 'status', channel, status: TOKEN }));
      }
      await scene.link.send(encodeBondMessage({ kind: 'leave', group: idOf('g') }));
      await scene.link.send(
        encodeBondMessage({ kind: 'refuse', group: idOf('g'), code: 1, reason: 'go away' }),
      );
      const bulkLink = await scene.transport.open(scene.victim, bulkProtocol);
      await bulkLink.send(scene.theirs.token);
      await bulkLink.send(encodeBondMessage({ kind: 'message', channel: 1, payload: TOKEN }));
      await scene.world.sleep(1_000);
      scene.link.abort();
    }));
});

describe('a catalog entry', () => {
  /** An unknown node with its entry. */
  async function unheard({ world }: Scene): Promise<{ peer: PeerId; signed: Uint8Array }> {
    const rest = world.hosts.filter(({ name }) => name !== 'unheard');
    const host = world.host('unheard');
    world.faults.partition([host], rest);
    const { discovery, peer } = await startNode(world, 'unheard');
    return { peer, signed: discovery.signedMe };
  }

  const knows = ({ nodes }: Scene, peer: PeerId): boolean =>
    nodes[0]?.discovery.catalog.get(peer) !== undefined;

  it('is sent after the proof, and accepted from each peer with a valid proof', () =>
    scene(async (scene) => {
      const { peer, signed } = await unheard(scene);
      // The entry of the victim has not changed for a while, so it is sent because of the proof.
      await scene.world.sleep(3_000);
      await scene.link.send(HELLO);
      await scene.link.send(joinWith(proofFor(scene, 'dialler')));
      const received: BondMessage[] = [];
      const sentAtMs = scene.world.now;
      while (received.at(-1)?.kind !== 'entry') received.push(await readMessage(scene.link));
      expect(scene.world.now - sentAtMs).toBeLessThan(100);
      expect(received.map(({ kind }) => kind)).toEqual(['join', 'entry']);
      expect(received.at(-1)).toEqual({ kind: 'entry', signed: scene.nodes[0]?.discovery.signedMe });
      await scene.link.send(encodeBondMessage({ kind: 'entry', signed }));
      await scene.world.until(() => knows(scene, peer), { withinMs: 1_000 });
      scene.link.abort();
    }));

  it('of a peer without a valid proof is ignored', () =>
    scene(async (scene) => {
      const { peer, signed } = await unheard(scene);
      await scene.link.send(HELLO);
      await scene.link.send(encodeBondMessage({ kind: 'entry', signed }));
      await scene.link.send(encodeBondMessage({ kind: 'entry', signed: TOKEN }));
      await scene.world.sleep(1_000);
      expect(knows(scene, peer)).toBe(false);
      expect(scene.link.end).toBe(undefined);
      scene.link.abort();
    }));

  it.each([
    [
      'forged',
      (signed: Uint8Array) => signed.map((byte, at) => (at === signed.length - 1 ? byte ^ 1 : byte)),
    ],
    ['malformed', (signed: Uint8Array) => signed.subarray(1)],
  ])('that is %s ends the bond', (reason, spoil) =>
    scene(async (scene) => {
      const { peer, signed } = await unheard(scene);
      await scene.link.send(HELLO);
      await scene.link.send(joinWith(proofFor(scene, 'dialler')));
      await scene.link.send(encodeBondMessage({ kind: 'entry', signed: spoil(signed) }));
      await expectClosed(scene, GroupCode.Malformed);
      expect(await scene.link.ended).toMatchObject({ reason: `an entry that is ${reason}` });
      expect(knows(scene, peer)).toBe(false);
    }),
  );
});

describe('a handshake', () => {
  it('for an unknown group is refused by name', () =>
    scene(async (scene) => {
      await scene.link.send(HELLO);
      const group = deriveId(idOf('g'), 'another') as ReturnType<typeof idOf>;
      const join: BondMessage = { kind: 'join', channel: 1, group, proof: NONCE, status: TOKEN };
      await scene.link.send(encodeBondMessage(join));
      const received = await readMessage(scene.link);
      expect(received).toMatchObject({ kind: 'refuse', group, code: GroupCode.GroupNotFound });
      expect(counted(scene, GroupCode.GroupNotFound)).toBe(1);
      scene.link.abort();
    }));

  it('for many unknown groups ends the link', () =>
    scene(async (scene) => {
      await scene.link.send(HELLO);
      for (let index = 0; index < 100; index++) {
        const group = deriveId(idOf('g'), `${index}`) as ReturnType<typeof idOf>;
        const join: BondMessage = { kind: 'join', channel: 1, group, proof: NONCE, status: TOKEN };
        await scene.link.send(encodeBondMessage(join)).catch(() => {});
      }
      await expectClosed(scene, GroupCode.TooMany);
    }));

  it('that stalls before the hello is aborted', () =>
    scene(async (scene) => {
      await expectClosed(scene, GroupCode.Timeout);
      expect(scene.world.now).toBeLessThan(8_000);
    }));

  it('that stalls after the hello is aborted', () =>
    scene(async (scene) => {
      await scene.link.send(HELLO);
      await expectClosed(scene, GroupCode.Timeout);
    }));

  it('that continues with messages but no join is aborted', () =>
    scene(async (scene) => {
      await scene.link.send(HELLO);
      const bulkLink = await scene.transport.open(scene.victim, bulkProtocol);
      await bulkLink.send(scene.theirs.token);
      const status = encodeBondMessage({ kind: 'status', channel: 1, status: TOKEN });
      while (scene.link.end === undefined) {
        await scene.link.send(status).catch(() => {});
        await scene.world.sleep(200);
      }
      await expectClosed(scene, GroupCode.Timeout);
    }));

  it('with a wrong or missing token for the bulk link is refused', () =>
    scene(async (scene) => {
      const wrong = await scene.transport.open(scene.victim, bulkProtocol);
      await wrong.send(TOKEN);
      expect(await wrong.ended).toMatchObject({ by: 'remote', code: GroupCode.WrongProof });
      const silent = await scene.transport.open(scene.victim, bulkProtocol);
      expect(await silent.ended).toMatchObject({ by: 'remote', code: GroupCode.Timeout });
    }));

  it.each([
    ['nothing', new Uint8Array(0)],
    ['an unknown kind', Uint8Array.of(99)],
    ['a short hello', HELLO.subarray(0, 20)],
    ['a join before the hello', joinWith(NONCE)],
    ['a status before the hello', encodeBondMessage({ kind: 'status', channel: 1, status: TOKEN })],
  ])('that begins with %s is refused as malformed', (_, bytes) =>
    scene(async (scene) => {
      await scene.link.send(bytes);
      await expectClosed(scene, GroupCode.Malformed);
    }),
  );

  it('with a second or a long hello is refused as malformed', () =>
    scene(async (scene) => {
      await scene.link.send(HELLO);
      await scene.link.send(HELLO);
      await expectClosed(scene, GroupCode.Malformed);
    }));

  it('beyond the maximum number of peers is refused', () =>
    inWorld({ seed: 2 }, async (world) => {
      const node = await startNode(world, 'n0', [], { maxHandshakes: 3 });
      node.join('g');
      const transport = world.host('attacker').transport();
      const victim = await transport.connect('sim://n0');
      const links: Link<Uint8Array>[] = [];
      for (let index = 0; index < 5; index++) links.push(await transport.open(victim, bondProtocol));
      await world.sleep(1_000);
      const codes = links.map(({ end }) => (end?.kind === 'closed' ? end.code : undefined));
      expect(codes).toEqual([undefined, undefined, undefined, GroupCode.TooMany, GroupCode.TooMany]);
      expect(counted({ nodes: [node] }, GroupCode.TooMany)).toBe(2);
    }));
});

describe('a peer that has joined with the wrong key', () => {
  it('gets no bond', () =>
    inWorld({ seed: 3 }, async (world) => {
      const nodes = await startNodes(world, 3);
      const honest = nodes.slice(0, 2).map((node) => node.join('g'));
      const proofKey = idToBytes(deriveId(idOf('g'), 'a guess'));
      const impostor = (nodes[2] as Node).join('g', { proofKey });
      await world.sleep(20_000);
      expect(isFullMesh(nodes.slice(0, 2), honest)).toBe(true);
      expect(impostor.handle.bonds.size).toBe(0);
      expect(honest.map((member) => member.made)).toEqual([1, 1]);
    }));
});
