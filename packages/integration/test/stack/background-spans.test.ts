import { trace } from '@opentelemetry/api';
import { lock, Network, queue } from 'mosaik';
import { expect, it } from 'vitest';
import { useTracing } from '../support/tracing.ts';

const exporter = useTracing();

/** Calls a function in a new trace, and returns a function that counts the `commit` spans of that trace. */
function inTrace(work: () => Promise<unknown>): Promise<() => number> {
  return trace.getTracer('test').startActiveSpan('request', async (span) => {
    await work();
    span.end();
    const { traceId } = span.spanContext();
    return () =>
      exporter
        .getFinishedSpans()
        .filter((one) => one.name === 'commit' && one.spanContext().traceId === traceId).length;
  });
}

it('each trace has a commit span for a job that shares its command with other jobs', async () => {
  await using node = await Network.create('traced jobs', { listen: ['127.0.0.1:0'] });
  const jobs = await node.queues.open(queue<number>('jobs'));
  const untraced = jobs.add(0);
  const commits = await Promise.all([1, 2, 3].map((data) => inTrace(() => jobs.add(data))));
  await untraced;
  expect(commits.map((count) => count())).toEqual([1, 1, 1]);
});

it('the renewals of a lock add no spans to the trace that acquired it', async () => {
  await using node = await Network.create('traced lock', { listen: ['127.0.0.1:0'] });
  const gate = await node.collections.open(lock('gate'));
  const commits = await inTrace(() => gate.acquire({ leaseMs: 1_500 }));
  const before = commits();
  const group = node.groups.joined.get(gate.id);
  await group
    ?.when()
    .committed()
    .reaches(group.stats.log.applied + 2);
  expect(before).toBeGreaterThan(0);
  expect(commits()).toBe(before);
});
