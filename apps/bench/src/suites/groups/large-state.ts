import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout } from 'node:timers/promises';
import { type Child, startChild } from '../../child.ts';
import { createFolder } from '../../peers/folder.ts';
import { type Result, type ResultName, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';

/** What holds the state: the built-in `keyValue`, a map of the collections, or a user's state machine with a `Map`. */
export type StateKind = 'keyValue' | 'map' | 'machine';

export interface Setup {
  readonly kind: StateKind;
  /** Number of keys. Each value has 1 KiB. */
  readonly keys: number;
  readonly storage: 'memory' | 'sqlite';
}

const STATES = {
  'large-state': { kind: 'keyValue', keys: 100_000, storage: 'memory' },
  'large-sqlite': { kind: 'keyValue', keys: 100_000, storage: 'sqlite' },
  'large-machine': { kind: 'machine', keys: 100_000, storage: 'memory' },
  '1GB-state': { kind: 'keyValue', keys: 1_000_000, storage: 'memory' },
  '1GB-sqlite': { kind: 'keyValue', keys: 1_000_000, storage: 'sqlite' },
  '1GB-map': { kind: 'map', keys: 1_000_000, storage: 'memory' },
  '1GB-machine': { kind: 'machine', keys: 1_000_000, storage: 'memory' },
} as const satisfies Record<string, Setup>;
const SMALL_KEYS = 100;
/** Number of writes to the small state, enough for several snapshots. */
const SMALL_WRITES = 100_000;
/** Commands per second while another member joins, and before. */
const RATE = 1_000;
const BEFORE_MS = 3_000;

type State = keyof typeof STATES;
/** Results while a member joins. `p99` and `p99Before` are latencies of commands in ms, `seconds` is the time to join, and the others are pauses in ms. */
type Figures = Readonly<Record<'snapshot' | 'serving' | 'joining' | 'seconds' | 'p99' | 'p99Before', number>>;

interface Measurement {
  readonly about: ResultName;
  readonly ours: keyof Figures;
  /** Default: the same figure of a group with a small state. */
  readonly peer?: keyof Figures;
}

const measurementsOf = (state: State): readonly Measurement[] => {
  const about = { peerName: 'a small state', isTime: true };
  const name = `groups/${state}`;
  return [
    ...(['snapshot', 'serving', 'joining'] as const).map((moment) => ({
      about: { ...about, name: `${name}-pause-${moment}`, unit: 'ms' },
      ours: moment,
    })),
    { about: { ...about, name: `${name}-join`, unit: 's' }, ours: 'seconds' },
    {
      about: { ...about, name: `${name}-join-p99`, unit: 'ms', peerName: 'before the join' },
      ours: 'p99',
      peer: 'p99Before',
    },
  ];
};

const namesOf = (state: State): string[] => measurementsOf(state).map(({ about }) => about.name);

export const largeStateNames: readonly string[] = (Object.keys(STATES) as State[]).flatMap(namesOf);

/** Measures the pauses and latencies of a group while a member joins and fetches a large state. */
export async function measureLargeStates(context: SuiteContext): Promise<void> {
  for (const state of Object.keys(STATES) as State[])
    await context.measure(namesOf(state), () => measureLargeState(context, state));
}

async function measureLargeState(context: SuiteContext, state: State): Promise<Result[]> {
  const runs: { readonly large: Figures; readonly small: Figures }[] = [];
  for (let run = 0; run < context.runs; run++) {
    const setup = STATES[state];
    context.progress(`groups/${state}: ${setup.keys} keys of 1 KiB`);
    const large = await measureJoin(setup, setup.keys);
    runs.push({ large, small: await measureJoin({ ...setup, keys: SMALL_KEYS }, SMALL_WRITES) });
  }
  return measurementsOf(state).map(({ about, ours, peer }) =>
    resultOf(
      about,
      runs.map(({ large, small }) => ({
        ours: large[ours],
        peer: peer === undefined ? small[ours] : large[peer],
      })),
    ),
  );
}

/** Returns a function that starts a process for a member. The processes and their files are removed with `stack`. */
export async function memberStarter(
  stack: AsyncDisposableStack,
  { kind, storage }: Setup,
): Promise<(name: string, bootstrap: string) => Promise<Child>> {
  const folder = stack.use(await createFolder());
  return async (name, bootstrap) => {
    const file = storage === 'sqlite' ? join(folder.path, `${name}.db`) : '';
    return stack.use(
      await startChild(new URL('./large-state-member.ts', import.meta.url), [name, bootstrap, kind, file]),
    );
  };
}

async function measureJoin(setup: Setup, writes: number): Promise<Figures> {
  const { keys } = setup;
  await using stack = new AsyncDisposableStack();
  const start = await memberStarter(stack, setup);
  /** Returns the longest pause since the last call. */
  const pauseOf = async (child: Child): Promise<number> => {
    await child.cpuSeconds();
    return child.takePause();
  };
  const first = await start('large-0', '');
  await first.request('join');
  await pauseOf(first);
  await first.request('fill', keys, writes);
  const snapshot = await pauseOf(first);
  await first.request('startLoad', keys, RATE);
  await setTimeout(BEFORE_MS);
  const p99Before = (await first.request('endLoad')) as number;
  const second = await start('large-1', first.ready);
  await second.request('meet', 1);
  await first.request('startLoad', keys, RATE);
  await Promise.all([first, second].map(pauseOf));
  const startedAt = performance.now();
  await second.request('join');
  const seconds = (performance.now() - startedAt) / 1_000;
  const [serving, joining] = [await pauseOf(first), await pauseOf(second)];
  return { snapshot, serving, joining, seconds, p99: (await first.request('endLoad')) as number, p99Before };
}
