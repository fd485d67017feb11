import { type Command, Option } from 'commander';
import { queue } from 'mosaik';
import type { JobState } from 'mosaik/queues';
import { ExitCode } from '../exit-code.ts';
import { usage } from '../failure.ts';
import { fieldText } from '../output/format.ts';
import { type ActionFlags, addActions } from './collection-commands.ts';
import { DAY_MS, duration, wholeNumber } from './options.ts';
import type { Runner } from './runner.ts';

/** Ten years, so that a mistake in the unit is noticed. */
const DELAY_MAX_MS = 3_650 * DAY_MS;

const STATES: readonly string[] = ['waiting', 'delayed', 'active', 'completed', 'failed'];

interface JobFlags extends ActionFlags {
  readonly id?: string;
  readonly jobKey?: string;
  /** In ms. */
  readonly delay?: number;
  readonly priority?: number;
}

/** Adds the commands that use job queues. */
export function addQueueCommands(program: Command, run: Runner): void {
  addActions(
    program,
    run,
    { command: 'queue', title: 'job queue', define: (name) => queue<unknown>(name) },
    {
      add: {
        args: '<value>',
        description: 'Add a job, and print its id; exits with 3 if the queue already has a job with this id',
        options: [
          new Option('--id <id>', 'id of the job (default: a random one)'),
          new Option('--job-key <key>', 'jobs with the same key run one after the other'),
          new Option(
            '--delay <duration>',
            'time before the job can start, in seconds or such as 5m (default: 0)',
          ).argParser(duration(0, DELAY_MAX_MS)),
          new Option('--priority <number>', 'jobs with a higher priority start first (default: 0)').argParser(
            wholeNumber(Number.MIN_SAFE_INTEGER),
          ),
        ],
        async run(jobs, _, { console }, flags: JobFlags) {
          const { id, jobKey: key, delay: delayMs, priority, value } = flags;
          const job = await jobs.add(value, { id, key, delayMs, priority });
          await console.show({ id: job.id, isNew: job.isNew }, () => job.id);
          return job.isNew ? ExitCode.Ok : ExitCode.NotFound;
        },
      },
      list: {
        args: '[state]',
        description: `Print the id, state, number of failed attempts and data of all jobs, or of those in one state: ${STATES.join(', ')}`,
        isReader: true,
        async run(jobs, [state], { console }) {
          if (state !== undefined && !STATES.includes(state))
            throw usage(`unknown state "${state}"`, `use one of ${STATES.join(', ')}`);
          for (const job of jobs.jobs({ state: state as JobState | undefined }))
            await console.show(job, () =>
              [job.id, job.state, job.failures, job.data].map(fieldText).join('\t'),
            );
        },
      },
      retry: {
        args: '[id]',
        description: 'Process a failed job again, or all of them, and print their number',
        async run(jobs, [id], { console }) {
          const count = await jobs.retry(id);
          await console.show({ count }, () => String(count));
          return id === undefined || count === 1 ? ExitCode.Ok : ExitCode.NotFound;
        },
      },
      pause: { description: 'Stop all workers from starting jobs', run: (jobs) => jobs.pause() },
      resume: { description: 'Let the workers start jobs again', run: (jobs) => jobs.resume() },
      drain: {
        description: 'Delete all waiting and delayed jobs, and print their number',
        async run(jobs, _, { console }) {
          const count = await jobs.drain();
          await console.show({ count }, () => String(count));
        },
      },
    },
  );
}
