import type { TicketRules } from '@mosaik/discovery';
import { groupKey, writeKey } from '@mosaik/groups';
import { uniqueId } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { map } from '../../src/index.ts';
import { collectionsMachine } from '../../src/state/machine.ts';
import { inWorld, type Node, startNode } from '../support/cluster.ts';

const Scores = map<number>('scores');
const KEY = writeKey('secret of the writers');

describe('a node with a read key', () => {
  it('reads the values of writers, and cannot write, even with a modified program', () =>
    inWorld({ seed: 31 }, async (world) => {
      const writer = await (await startNode(world, 'writer')).collections.open(Scores, { key: KEY });
      const node = await startNode(world, 'reader');
      const readKey = KEY.readKey.reveal();
      const reader = await node.collections.open(Scores, { key: readKey, role: 'reader' });
      const { version } = await writer.set('ann', 1);
      await reader.when().reaches(version);
      await reader.fresh();
      expect([reader.get('ann'), reader.id]).toEqual([1, writer.id]);

      const readOnly = { code: 'ERR_READ_ONLY', effect: 'notApplied' };
      await expect(node.collections.open(Scores, { key: readKey })).rejects.toMatchObject(readOnly);
      expect(Object.keys(reader)).not.toContain('set');

      // A program that uses the group itself instead of the collection.
      const { groups } = await startNode(world, 'modified');
      const machine = collectionsMachine({ kind: 'map', isObserver: false, onCreated: () => {} });
      const group = await groups.join({ key: groupKey(readKey), name: 'map/scores', machine });
      expect(group.id).toBe(writer.id);
      await group.when().caughtUp();
      const clear = { by: '', if: [], do: [{ in: '', type: 'clear' }] } as const;
      await expect(group.execute(clear)).rejects.toMatchObject(readOnly);
      expect([group.stats.role, writer.size]).toEqual(['learner', 1]);
    }));
});

describe('a collection whose writers need a ticket', () => {
  const editor: TicketRules = {
    signature: 'editor/1',
    class: uniqueId('test.editor'),
    isValid: ({ data }, { peer }) => new TextDecoder().decode(data) === peer,
  };
  const Articles = map<string>('articles', { writersNeed: editor });
  const appoint = ({ discovery }: Node, expiresAtMs?: number): void =>
    discovery.addTicket({
      class: editor.class,
      data: new TextEncoder().encode(discovery.me.peer),
      ...(expiresAtMs === undefined ? {} : { expiresAtMs }),
    });

  it('accepts writes only while the writer has a valid one', () =>
    inWorld({ seed: 32 }, async (world) => {
      const [a, b, c] = [
        await startNode(world, 'a'),
        await startNode(world, 'b'),
        await startNode(world, 'c'),
      ];
      appoint(a, world.runtime.wallNow() + 60_000);
      appoint(c);
      const [first, second] = [await a.collections.open(Articles), await b.collections.open(Articles)];
      await c.collections.open(Articles);
      await first.set('news', 'one');
      await second.fresh();
      const readOnly = { code: 'ERR_READ_ONLY', effect: 'notApplied' };
      await expect(second.set('news', 'two')).rejects.toMatchObject(readOnly);
      const refuse = (value: string | undefined): never => {
        throw new Error(`refused ${value}`);
      };
      await expect(second.update('news', refuse)).rejects.toThrow('refused one');
      expect(second.stats.group.role).toBe('learner');
      appoint(b);
      await world.until(() => second.stats.group.voters.length === 3);
      await second.set('news', 'three');
      // The ticket of the first writer expires. The other two are a majority and continue.
      await world.sleep(70_000);
      await expect(first.set('news', 'four')).rejects.toMatchObject(readOnly);
      await second.set('news', 'five');
      await world.until(() => first.get('news') === 'five');
    }));
});

it('a member whose ticket has expired loses its tied entries, even if it keeps a check pending', () =>
  inWorld({ seed: 1 }, async (world) => {
    const readersNeed: TicketRules = {
      signature: 'member/1',
      class: uniqueId('test.member'),
      isValid: ({ data }) => world.sleep(1_500).then(() => data.length === 0),
    };
    const Online = map<string>('online', { readersNeed });
    const nodes: Node[] = [];
    for (const name of ['first', 'second', 'expiring']) nodes.push(await startNode(world, name));
    const { discovery } = nodes[2] as Node;
    const expiresAtMs = discovery.wallNow() + 60_000;
    const ticket = { class: readersNeed.class, data: new Uint8Array() };
    for (const node of nodes)
      node.discovery.addTicket(node === nodes[2] ? { ...ticket, expiresAtMs } : ticket);
    const handles = await Promise.all(nodes.map(({ collections }) => collections.open(Online)));
    await handles[2]?.set('expiring', 'here', { whileAlive: true });
    await world.sleep(expiresAtMs - discovery.wallNow());
    expect(handles[0]?.has('expiring')).toBe(true);
    for (let count = 0; count < 30; count++) {
      discovery.replaceTicket({ class: readersNeed.class, data: Uint8Array.of(count) });
      await world.sleep(500);
    }
    expect(handles[0]?.has('expiring')).toBe(false);
  }));
