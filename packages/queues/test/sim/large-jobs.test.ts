import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it, vi } from 'vitest';
import { AddedJobs } from '../../src/added-jobs.ts';
import { type AddedJob, queue } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

const Texts = queue<string, string>('texts');
const LARGE = 'x'.repeat(100_000);

it('the handle of a job does not keep its data in memory', async () => {
  const handles: AddedJob<string>[] = [];
  const sent: WeakRef<object>[] = [];
  await onNode(async ({ queues }) => {
    using add = vi.spyOn(AddedJobs.prototype, 'add');
    const texts = await queues.open(Texts);
    handles.push(await texts.add(LARGE));
    sent.push(...add.mock.calls.flatMap(([jobs]) => jobs.map((job) => new WeakRef(job))));
    add.mockClear();
    await texts.add('a later job');
  });
  // A weak reference keeps its object until the end of the task.
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  expect(sent.map((job) => job.deref() === undefined)).toEqual([true]);
  expect(handles).toHaveLength(1);
});

it('large results are not decoded in the task that requests them', () =>
  onNode(async ({ queues, host }) => {
    const texts = await queues.open(Texts);
    texts.work(() => LARGE);
    const job = await texts.add('');
    await job.result();
    const otherEvent = vi.fn();
    host.runtime.yieldTo(otherEvent);
    expect(await job.result()).toBe(LARGE);
    expect(otherEvent).toHaveBeenCalled();
  }));
