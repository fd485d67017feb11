import { space } from '@mosaik/collections';
import { expect, it } from 'vitest';
import { queue } from '../../src/index.ts';
import { onNode } from '../support/cluster.ts';

it('a worker runs the new job if the transaction that assigns a job replaces it', () =>
  onNode(async ({ collections }, world) => {
    const parts = await collections.open(space('parts', { jobs: queue<string>('jobs') }));
    await parts.jobs.add('first');
    await parts.jobs.add('old', { id: 'next' });
    const started: string[] = [];
    parts.jobs.work(async (job) => {
      started.push(job.data);
      if (job.data !== 'first') return;
      await parts.transact(({ jobs }) => {
        jobs.complete(job);
        jobs.cancel('next');
        jobs.delete('next');
        jobs.add('new', { id: 'next' });
      });
    });
    await world.sleep(1_000);
    expect(started).toEqual(['first', 'new']);
  }));

it('a handler that calls requireLease long after its timeout does not cost the worker its registration', () =>
  onNode(async ({ queues }, world) => {
    const jobs = await queues.open(queue<string>('jobs', { timeoutMs: 1_000, attempts: 1, maxStalls: 0 }));
    jobs.work(async ({ data }, { requireLease }) => {
      if (data !== 'slow') return;
      await world.sleep(15_000);
      requireLease();
    });
    await jobs.add('slow');
    await world.sleep(30_000);
    expect(jobs.workers).toHaveLength(1);
    await (await jobs.add('next')).result();
  }));
