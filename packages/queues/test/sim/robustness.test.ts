import { map } from '@mosaik/collections';
import type { JobOperation, Writer } from '@mosaik/collections/extension';
import { setLogSink } from '@mosaik/primitives';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { type QueueOptions, queue } from '../../src/index.ts';
import { nextRun } from '../../src/schedules.ts';
import { inWorld, type Node, onNode, startNode } from '../support/cluster.ts';

const Tasks = queue<string, string>('tasks');

/** Returns the error lines that are written from now on. */
function collectAlerts(): string[] {
  const alerts: string[] = [];
  setLogSink(({ level, message }) => {
    if (level === 'error') alerts.push(message);
  });
  return alerts;
}

describe('a backoff function', () => {
  const unusable: [string, () => unknown][] = [
    [
      'throws',
      () => {
        throw new Error('no delay');
      },
    ],
    ['returns NaN', () => Number.NaN],
    ['returns a negative number', () => -1],
    ['returns infinity', () => Number.POSITIVE_INFINITY],
    ['returns nothing', () => undefined],
    ['is asynchronous and fails', () => Promise.reject(new Error('no delay'))],
  ];
  it.each(unusable)('that %s does not prevent further attempts', (_, backoff) =>
    onNode(async ({ queues }, world) => {
      const alerts = collectAlerts();
      const options = { backoff } as QueueOptions<string, string>;
      const tasks = await queues.open(queue<string, string>('tasks', options));
      tasks.work((_job, { attempt }) => {
        if (attempt === 1) throw new Error('first attempt');
        return `attempt ${attempt}`;
      });
      const job = await tasks.add('x');
      await world.until(() => tasks.get(job.id)?.state === 'completed', { withinMs: 120_000 });
      expect(alerts).toEqual([expect.stringContaining('the backoff function of a queue')]);
    }),
  );
});

it('a job without a backoff is tried more than a thousand times', { tags: 'slow' }, () =>
  onNode(async ({ queues }, world) => {
    const tasks = await queues.open(
      queue<string, number>('tasks', { attempts: 2_000, backoff: { baseMs: 0 } }),
    );
    tasks.work((_job, { attempt }) => {
      if (attempt < 1_100) throw new Error('not yet');
      return attempt;
    });
    const job = await tasks.add('x');
    await world.until(() => tasks.get(job.id)?.state === 'completed', { withinMs: 600_000 });
  }),
);

it('a queue refuses arguments of the wrong type', () =>
  onNode(async ({ queues }) => {
    expect(() => queue('tasks', { backoff: { baseMs: 5n as never } })).toThrow('must be a number');
    const tasks = await queues.open(Tasks);
    await expect(tasks.schedule(undefined as never, '* * * * *', 'x')).rejects.toMatchObject({
      argument: 'id',
    });
    await expect(tasks.schedule('once', new Date(1e12) as never, 'x')).rejects.toMatchObject({
      argument: 'cron',
    });
  }));

describe('a wait for a result', () => {
  it('ends if the queue is already closed', () =>
    onNode(async ({ queues }, world) => {
      const tasks = await queues.open(Tasks);
      const job = await tasks.add('x');
      await tasks.close();
      const ended = job.result().catch((error: unknown) => error);
      expect(await Promise.race([ended, world.sleep(1_000)])).toMatchObject({ code: 'ERR_CLOSED' });
    }));
});

describe('a worker', () => {
  it('cannot be started on a queue that is closed', () =>
    onNode(async ({ queues }) => {
      const tasks = await queues.open(queue<string>('tasks'));
      await tasks.close();
      expect(() => tasks.work(() => {})).toThrow('the queue is closed');
    }));

  it('finishes its job when its handle of the queue is closed, and workers of other handles continue', () =>
    onNode(async ({ queues }, world) => {
      const [closed, tasks] = [await queues.open(Tasks), await queues.open(Tasks)];
      const job = await tasks.add('x');
      const worker = closed.work(() => world.sleep(200).then(() => 'first worker'));
      await world.until(() => worker.active === 1);
      tasks.work(() => 'second worker');
      const closing = closed.close();
      expect(() => closed.work(() => 'late worker')).toThrow('the queue is closed');
      await closing;
      expect(await job.result()).toBe('first worker');
      expect(await (await tasks.add('y')).result()).toBe('second worker');
    }));

  it('cannot be started while the workers of its node close', () =>
    onNode(async ({ queues }, world) => {
      const tasks = await queues.open(Tasks);
      await tasks.add('x');
      const worker = tasks.work(() => world.sleep(200).then(() => 'first worker'));
      await world.until(() => worker.active === 1);
      const closing = queues.close();
      expect(() => tasks.work(() => 'late worker')).toThrow('the queue is closed');
      await closing;
    }));

  it('registers only once if it does not learn that it was registered', () =>
    onNode(async ({ queues }, world) => {
      let isFirst = true;
      const run: Writer['run'] = async function (this: Writer, operations, request) {
        const written = await this.run(operations, request);
        if (!isFirst) return written;
        isFirst = false;
        throw new Error('the connection was lost');
      };
      const writes = (writer: Writer) =>
        Tasks.kind.writes(
          new Proxy(writer, {
            get(target, name) {
              const value = name === 'run' ? run : Reflect.get(target, name, target);
              return typeof value === 'function' ? value.bind(target) : value;
            },
          }),
        );
      const tasks = await queues.open({ ...Tasks, kind: { ...Tasks.kind, writes } });
      tasks.work(() => 'done', { concurrency: 2 });
      await world.sleep(5_000);
      expect(tasks.workers).toHaveLength(1);
      expect(await (await tasks.add('x')).result()).toBe('done');
    }));
});

describe('schedules', () => {
  it('have one job a day when the clocks change', () => {
    const after = (afterMs: number): string => {
      const nextMs = nextRun({ cron: '30 2 * * *', timeZone: 'Europe/Berlin', afterMs });
      return new Date(nextMs as number).toISOString();
    };
    const runs = (day: string): string[] => {
      const first = after(Date.parse(day));
      return [first, after(Date.parse(first))];
    };
    // 2:30 does not exist on the first day, and twice on the second.
    expect(runs('2027-03-27T12:00Z')).toEqual(['2027-03-28T01:00:00.000Z', '2027-03-29T00:30:00.000Z']);
    expect(runs('2026-10-24T12:00Z')).toEqual(['2026-10-25T00:30:00.000Z', '2026-10-26T01:30:00.000Z']);
  });

  it('keep each time of a list when the clocks change', () => {
    const after = (time: string): string =>
      new Date(
        nextRun({ cron: '30 2,14 * * *', timeZone: 'Europe/Berlin', afterMs: Date.parse(time) }) ?? 0,
      ).toISOString();
    expect(after('2027-03-27T20:00Z')).toBe('2027-03-28T01:00:00.000Z');
    expect(after('2026-10-25T00:30Z')).toBe('2026-10-25T13:30:00.000Z');
  });

  it('have no time if all times of the expression are skipped by the change to summer time', () => {
    const after = (cron: string): number | null =>
      nextRun({ cron, timeZone: 'Europe/Berlin', afterMs: Date.parse('2027-01-01T00:00Z') });
    // The clocks change on the last Sunday of March, which is the fourth one until 2029.
    expect(after('* 2 * 3 0#4')).toBe(Date.parse('2030-03-24T01:00Z'));
    expect(after('30 2 * 3 0L')).toBe(Date.parse('2027-03-28T01:00Z'));
    const formats = vi.spyOn(Intl.DateTimeFormat.prototype, 'formatToParts');
    onTestFinished(() => formats.mockRestore());
    expect(after('* 2 * 3 0L')).toBeNull();
    expect(formats.mock.calls.length).toBeLessThan(5_000);
  });

  it('do not get a time of the expression that they have replaced in the same millisecond', () =>
    onNode(async ({ queues, host }, world) => {
      let plans = 0;
      const start = (writer: Writer): void => {
        const run = writer.run.bind(writer);
        writer.run = (operations, ...rest) => {
          if (operations[0]?.type === 'planSchedule' && ++plans === 1) void run([yearly]);
          return run(operations, ...rest);
        };
        Tasks.kind.start?.(writer);
      };
      const job = { id: 'a', value: Uint8Array.of(0), priority: 0, key: null, attempts: 1, delayMs: 0 };
      const yearly = { type: 'setSchedule', job, cron: '0 0 1 7 *', timeZone: null } as const;
      const racing = await queues.open({ ...Tasks, kind: { ...Tasks.kind, start } });
      // The time of the log stands still until the clock has caught up.
      host.setClock(-5_000);
      await racing.schedule('a', '* * * * *', 'x');
      await world.sleep(120_000);
      expect([racing.schedules[0]?.cron, racing.size]).toEqual([yearly.cron, 0]);
      expect(racing.schedules[0]?.nextMs).toBeDefined();
    }));

  it.each(['0 3:30 * * *', '0 0 0 1 1 * 2020'])('refuse "%s", which would never add a job', (cron) =>
    onNode(async ({ queues }) => {
      const jobs = await queues.open(queue<string>('jobs'));
      await expect(jobs.schedule('report', cron, 'x')).rejects.toThrow('must be a cron expression');
    }),
  );

  it('can be listed although the data of one is invalid', () =>
    onNode(async ({ queues }) => {
      const isValid = (value: unknown) => (value === 'bad' ? { issues: [{ message: 'bad' }] } : { value });
      const schema = { '~standard': { version: 1, vendor: 'test', validate: isValid } } as const;
      const tasks = await queues.open(Tasks);
      await tasks.schedule('a', '* * * * *', 'bad');
      const checked = await queues.open(queue('tasks', { schema }));
      expect(checked.schedules.map(({ id }) => id)).toEqual(['a']);
      expect(() => checked.schedules[0]?.data).toThrow('bad');
    }));

  it('reject an expression that never matches, and an unknown time zone', () =>
    onNode(async ({ queues }) => {
      const tasks = await queues.open(Tasks);
      await expect(tasks.schedule('never', '0 0 30 2 *', 'x')).rejects.toMatchObject({
        argument: 'cron',
      });
      const inNowhere = tasks.schedule('nowhere', '0 3 * * *', 'x', { timeZone: 'Mars/Olympus' });
      await expect(inNowhere).rejects.toMatchObject({ argument: 'timeZone' });
    }));

  it('run although this node cannot interpret one of them', () =>
    onNode(async ({ queues }, world) => {
      const tasks = await queues.open(Tasks);
      const raw = await queues.open({
        ...Tasks,
        kind: {
          ...Tasks.kind,
          writes: (writer: Writer) => ({
            ...Tasks.kind.writes(writer),
            send: (operation: JobOperation) => writer.run([operation]),
          }),
        },
      } as typeof Tasks);
      const job = { id: 'a', value: new Uint8Array([0]), priority: 0, key: null, attempts: 1, delayMs: 0 };
      const { send } = raw as unknown as { send(operation: JobOperation): Promise<unknown> };
      await send({ type: 'setSchedule', job, cron: '* * * * *', timeZone: 'Mars/Olympus' });
      await tasks.schedule('b', '* * * * *', 'x');
      await world.until(() => tasks.counts.waiting > 0, { withinMs: 120_000 });
    }));
});

describe('a job', () => {
  it('whose data a worker cannot read is given back until another worker completes it', () =>
    onNode(async ({ queues }, world) => {
      const alerts = collectAlerts();
      const options = { attempts: 1, backoff: () => 0 };
      const before = await queues.open(queue('tasks', { ...options, schema: z.string() }));
      const after = await queues.open(queue('tasks', { ...options, schema: z.number() }));
      before.work(() => {});
      const job = await after.add(1);
      await world.sleep(60_000);
      expect(after.get(job.id)).toMatchObject({ state: 'delayed', attempt: 6, failures: 0 });
      expect(alerts).toEqual([expect.stringContaining(`cannot read the data of job "${job.id}"`)]);
      after.work(() => {});
      await job.result();
    }));

  it.each([undefined, 'one key'])('reaches the only worker that can read it without a delay (%s)', (key) =>
    onNode(async ({ queues }, world) => {
      collectAlerts();
      const perKey = { starts: 10_000, periodMs: 1_000 };
      const before = await queues.open(queue('tasks', { schema: z.string(), perKey }));
      const after = await queues.open(queue('tasks', { schema: z.number(), perKey }));
      for (let count = 0; count < 5; count++) before.work(() => {}, { concurrency: 10 });
      after.work(() => {}, { concurrency: 10 });
      await world.until(() => after.workers.length === 6);
      const startedMs = world.now;
      for (let data = 0; data < 30; data++) await (await after.add(data, { key })).result();
      expect(world.now - startedMs).toBeLessThan(1_000);
    }),
  );

  it(
    'of a backlog keeps the worker that can read it busy, although an idle one cannot',
    { tags: 'slow' },
    () =>
      onNode(async ({ queues }, world) => {
        collectAlerts();
        const before = await queues.open(queue('tasks', { schema: z.string() }));
        const after = await queues.open(queue('tasks', { schema: z.number() }));
        before.work(() => {}, { concurrency: 10 });
        after.work(() => world.sleep(100), { concurrency: 5 });
        await after.addAll(Array.from({ length: 300 }, (_, data) => ({ data })));
        // The worker alone would need 6 s.
        await world.until(() => after.counts.completed === 300, { withinMs: 15_000 });
      }),
  );

  it('that is old is offered again a second after the free workers have refused it', () =>
    onNode(async ({ queues }, world) => {
      collectAlerts();
      const before = await queues.open(queue('tasks', { schema: z.string() }));
      const after = await queues.open(queue('tasks', { schema: z.number() }));
      for (let count = 0; count < 2; count++) before.work(() => {});
      const job = await after.add(0, { delayMs: 120_000 });
      await world.sleep(120_500);
      after.work(() => {});
      await world.until(() => after.get(job.id)?.state === 'completed', { withinMs: 1_000 });
    }));

  it('that workers cannot read does not use up the starts of its key', () =>
    onNode(async ({ queues }, world) => {
      collectAlerts();
      const perKey = { concurrency: 4, starts: 10, periodMs: 60_000 };
      const before = await queues.open(queue('tasks', { schema: z.string(), perKey }));
      const after = await queues.open(queue<unknown>('tasks', { perKey }));
      for (let count = 0; count < 2; count++) before.work(() => {});
      await after.add(0, { key: 'one' });
      await world.sleep(500);
      const { id } = await after.add('readable', { key: 'one' });
      await world.until(() => after.get(id)?.state === 'completed', { withinMs: 1_000 });
    }));

  it(
    'that no worker can read is offered less and less often, also among a thousand of its kind',
    { tags: 'slow' },
    () =>
      onNode(async ({ queues }, world) => {
        collectAlerts();
        const before = await queues.open(queue('tasks', { schema: z.string() }));
        const after = await queues.open(queue('tasks', { schema: z.number() }));
        for (let count = 0; count < 2; count++) before.work(() => {}, { concurrency: 10 });
        const { id } = await after.add(0);
        await world.sleep(60_000);
        expect(after.get(id)).toMatchObject({ state: 'delayed', attempt: 6 * 16, failures: 0 });
        const jobs = await after.addAll(Array.from({ length: 1_000 }, (_, data) => ({ data })));
        await world.sleep(60_000);
        const attempts = jobs.reduce((sum, job) => sum + (after.get(job.id)?.attempt ?? 0), 0);
        expect(attempts / jobs.length).toBeLessThan(20);
      }),
  );

  it('is not given to the idle workers of a node that has lost another job', () =>
    inWorld({ seed: 4 }, async (world) => {
      const nodes: Node[] = [];
      for (const name of ['a', 'b', 'c']) nodes.push(await startNode(world, name));
      const tasks = await Promise.all(nodes.map(({ queues }) => queues.open(Tasks)));
      await world.until(() => tasks.every(({ stats }) => stats.group.voters.length === 3), {
        withinMs: 20_000,
      });
      for (let count = 0; count < 15; count++)
        tasks[1]!.work(() => new Promise(() => {}), { leaseMs: 1_000 });
      await world.until(() => tasks[0]!.workers.length === 15, { withinMs: 5_000 });
      const { id } = await tasks[0]!.add('x');
      world.faults.isolate(nodes[1]!.host);
      await world.until(() => tasks[0]!.workers.length === 0, { withinMs: 60_000 });
      expect(tasks[0]!.get(id)).toMatchObject({ state: 'waiting', attempt: 1 });
    }));
});

it('a worker reports a progress that is too large, and completes the job', () =>
  onNode(async ({ queues }) => {
    const alerts = collectAlerts();
    const tasks = await queues.open(Tasks);
    tasks.work((_, { progress }) => {
      progress(new Uint8Array(2_000_000));
      return 'done';
    });
    expect(await (await tasks.add('job')).result()).toBe('done');
    expect(alerts).toEqual([expect.stringContaining('is not published: a command of 2000')]);
  }));

it('queues.open refuses the definition of another kind of collection', () =>
  onNode(async ({ queues }) => {
    await expect(queues.open(map('tasks') as never)).rejects.toThrow(
      /^definition must be a queue, such as queue\("emails"\), got .?map\b/,
    );
  }));
