import { getEventListeners } from 'node:events';
import { simulated } from '@mosaik/raft-log/simulated';
import { createDisk } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { lock, map, once, set } from '../../src/index.ts';
import { CollectionsReplica } from '../../src/replica/replica.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const Scores = map<number>('scores');

it('a collection can be opened again while its last handle is closing', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections } = await startNode(world, 'leader');
    const stop = new AbortController();
    const first = await collections.open(Scores, { signal: stop.signal });
    for (const name of ['second', 'third']) await (await startNode(world, name)).collections.open(Scores);
    await world.until(() => first.stats.group.voters.length === 3, { withinMs: 20_000 });
    await first.set('ann', 1);
    stop.abort();
    await world.sleep(0);
    const again = await collections.open(Scores);
    await again.set('bob', 2);
    expect([...again.keys()]).toEqual(['ann', 'bob']);
  }));

it('a second call of close waits until the node has left the group of a collection', () =>
  onNode(async ({ collections, groups }) => {
    const scores = await collections.open(Scores);
    void scores.close();
    await scores.close();
    expect(groups.joined.size).toBe(0);
  }));

it('open rejects an aborted signal also if it does not wait for the state', () =>
  onNode(async ({ collections, groups }) => {
    const opening = collections.open(Scores, { waitForState: false, signal: AbortSignal.abort() });
    await expect(opening).rejects.toMatchObject({ code: 'ERR_ABORTED' });
    expect(groups.joined.size).toBe(0);
  }));

it('closing the collections of a node removes their listeners from the signal of open', () =>
  onNode(async ({ collections }) => {
    const { signal } = new AbortController();
    await collections.open(Scores);
    await collections.open(Scores, { waitForState: false, signal });
    await collections.close();
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  }));

it('closing a once rejects the wait for its value, and leaves the group', () =>
  onNode(async ({ collections, groups }) => {
    const secret = await collections.open(once<string>('secret'));
    const waiting = secret.value().catch((thrown: unknown) => thrown);
    await secret.close();
    expect(await waiting).toMatchObject({ code: 'ERR_CLOSED' });
    expect(groups.joined.size).toBe(0);
  }));

it('a held lock is lost at once when the collections close with an aborted signal', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections } = await startNode(world, 'a');
    const held = await (await collections.open(lock('gate'))).acquire();
    await collections.close({ signal: AbortSignal.abort() }).catch(() => {});
    expect(held.signal.aborted).toBe(true);
  }));

it('closing releases a lock whose renewal is pending', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [a, b] = [await startNode(world, 'a'), await startNode(world, 'b')];
    const other = await a.collections.open(lock('gate'));
    const gate = await b.collections.open(lock('gate'));
    await gate.acquire();
    using execute = vi.spyOn(CollectionsReplica.prototype, 'execute');
    await world.until(() => execute.mock.calls.some(([command]) => command.do[0]?.type === 'renew'));
    await gate.close();
    const closedAtMs = world.now;
    await other.acquire();
    expect(world.now - closedAtMs).toBeLessThan(1_000);
  }));

it('an entry that is tied to a crashed process is removed although its successor has an earlier clock', () =>
  inWorld({ seed: 1 }, async (world) => {
    const host = world.host('a');
    const disk = createDisk(host, { runtime: world.runtime });
    const open = async () =>
      (await startNode(world, 'a')).collections.open(set('online'), { storage: simulated(disk) });
    await (await open()).add('ann', { whileAlive: true });
    host.crash();
    host.setClock(-3_600_000);
    host.restart();
    const online = await open();
    await world.until(() => online.size === 0, { withinMs: 30_000 });
  }));
