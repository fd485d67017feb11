import { space } from '@mosaik/collections';
import type { World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { queue } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const Office = space('office', { tasks: queue<string>('tasks') });
const YEARLY = '0 0 1 1 *';

/** Starts the only voter, and another member. */
async function startOffices(world: World) {
  const [first, second] = [await startNode(world, 'first'), await startNode(world, 'second')];
  const near = await first.collections.open(Office);
  return { near, far: await second.collections.open(Office, { consensus: { mayVote: false } }) };
}

it('a transaction sees that another node has just paused a queue, or deleted a schedule', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { near, far } = await startOffices(world);
    await far.tasks.schedule('report', YEARLY, 'far');
    await near.tasks.pause();
    expect((await far.transact(({ tasks }) => tasks.isPaused)).value).toBe(true);
    await near.tasks.unschedule('report');
    expect((await far.transact(({ tasks }) => tasks.schedules.length)).value).toBe(0);
  }));

it('a transaction that adds a missing schedule does not overwrite that of another node', () =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const { near, far } = await startOffices(world);
    await near.tasks.schedule('report', YEARLY, 'near');
    await far.transact(({ tasks }) => {
      if (tasks.schedules.length === 0) tasks.schedule('report', YEARLY, 'far');
    });
    expect(far.tasks.schedules.map(({ data }) => data)).toEqual(['near']);
  }));

it('a handler may report its progress in the function of a transaction', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { near } = await startOffices(world);
    near.tasks.work((_, { progress }) => near.transact(() => progress(50)).then(() => {}));
    const job = await near.tasks.add('task');
    await job.result();
    expect(near.tasks.get(job.id)).toMatchObject({ attempt: 1, progress: 50 });
  }));

it('a transaction that uses the space itself does not affect the jobs that other callers add', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { near } = await startOffices(world);
    const added = near.tasks.add('task');
    const wrong = near.transact(() => void near.tasks.cancel('other').catch(() => {}));
    await expect(wrong).rejects.toMatchObject({ code: 'ERR_INVALID_ARGUMENT' });
    expect(near.tasks.get((await added).id)).toMatchObject({ data: 'task' });
  }));
