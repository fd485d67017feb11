import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { map, once } from '../../src/index.ts';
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
