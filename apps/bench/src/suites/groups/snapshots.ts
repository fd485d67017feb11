import { setTimeout } from 'node:timers/promises';
import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { takeTurns } from '../../turns.ts';
import { MEMBERS } from './contender.ts';
import { memberStarter, type Setup } from './large-state.ts';

const KEYS = 100_000;
const SMALL_KEYS = 100;
/** Writes per second. */
const RATE = 2_000;
/** Long enough for a whole snapshot, which is due after writes of half of the state. */
const LOAD_MS = 40_000;

const SETUPS: Readonly<Record<string, Setup>> = {
  'groups/snapshots-state-p99': { kind: 'keyValue', keys: KEYS, storage: 'memory' },
  'groups/snapshots-sqlite-p99': { kind: 'keyValue', keys: KEYS, storage: 'sqlite' },
  'groups/snapshots-map-p99': { kind: 'map', keys: KEYS, storage: 'sqlite' },
  'groups/snapshots-machine-p99': { kind: 'machine', keys: KEYS, storage: 'sqlite' },
};

export const snapshotNames: readonly string[] = Object.keys(SETUPS);

/** Measures the latency of writes at a fixed rate while all members take snapshots of a large state. */
export async function measureSnapshots(context: SuiteContext): Promise<void> {
  for (const [name, setup] of Object.entries(SETUPS))
    await context.measure([name], async () => [await measureSetup(context, name, setup)]);
}

async function measureSetup(context: SuiteContext, name: string, setup: Setup): Promise<Result> {
  context.progress(`${name}: ${RATE} writes/s to ${KEYS} keys of 1 KiB`);
  const rounds = await takeTurns([setup, { ...setup, keys: SMALL_KEYS }], {
    runs: context.runs,
    take: p99Of,
  });
  return resultOf(
    { name, unit: 'ms', peerName: 'a small state', isTime: true },
    rounds.map(([ours, peer]) => ({ ours, peer })),
  );
}

async function p99Of(setup: Setup): Promise<number> {
  await using stack = new AsyncDisposableStack();
  const start = await memberStarter(stack, setup);
  const first = await start('large-0', '');
  await first.request('join');
  for (let member = 1; member < MEMBERS; member++) {
    const other = await start(`large-${member}`, first.ready);
    await other.request('meet', member);
    await other.request('join');
  }
  await first.request('fill', setup.keys, KEYS);
  await first.request('startLoad', setup.keys, RATE);
  await setTimeout(LOAD_MS);
  return (await first.request('endLoad')) as number;
}
