import { type Runtime, systemRuntime, TurnBudget } from '@mosaik/primitives';
import type { Raft, Term } from '@mosaik/raft';
import type { SnapshotStage } from '@mosaik/raft-log';
import { describe, expect, it } from 'vitest';
import { OUTPUTS_PER_YIELD, Replica, type ReplicaOptions } from '../../src/driver/replica.ts';

const TERM = 1 as Term;
const stage = { meta: {} } as SnapshotStage;

function timed(runtime: Partial<Runtime>): Pick<ReplicaOptions, 'runtime' | 'applying' | 'peerCount'> {
  return {
    runtime: runtime as Runtime,
    applying: new TurnBudget(runtime as Runtime, OUTPUTS_PER_YIELD),
    peerCount: () => 0,
  };
}

/** A replica with a scripted core, and the error with which it failed. */
function replicaOf(offered: () => boolean): { replica: Replica; failures: Error[] } {
  const failures: Error[] = [];
  const options = {
    raft: { catchUp: offered, installSnapshot: offered } as unknown as Raft,
    applier: { applied: { index: 0, term: 0 } },
    observer: { beforeOutput: () => {}, onFailed: (error: Error) => failures.push(error) },
    ...timed(systemRuntime),
  };
  return { replica: new Replica(options as unknown as ReplicaOptions), failures };
}

const offers: [string, (replica: Replica) => boolean][] = [
  ['entries', (replica) => replica.catchUp({ entries: [], term: TERM })],
  ['a snapshot', (replica) => replica.installSnapshot(stage, TERM)],
];

describe.each(offers)('%s from other members', (_, offer) => {
  it('that contradict the core stop the member', () => {
    const { replica, failures } = replicaOf(() => {
      throw new Error('impossible');
    });
    expect(offer(replica)).toBe(false);
    expect(failures).toMatchObject([{ message: 'impossible' }]);
    expect(replica.isOver).toBe(true);
  });

  it('are ignored by a member that has ended', () => {
    let count = 0;
    const { replica } = replicaOf(() => ++count > 0);
    replica.stop();
    expect(offer(replica)).toBe(false);
    expect(count).toBe(0);
  });
});

describe('a replica that works without waiting for other members or a disk', () => {
  it.for([
    { applyMs: 0, listenMs: 0, expected: 127 },
    { applyMs: 2, listenMs: 0, expected: 3 },
    { applyMs: 0, listenMs: 2, expected: 3 },
  ])(
    'lets other events run after $expected entries if applying each takes $applyMs ms, and its listeners $listenMs ms',
    async ({ applyMs, listenMs, expected }) => {
      let listenedMs = 0;
      const onApplied = (): void => {
        listenedMs += listenMs;
      };
      const applied = { index: 0, term: 0 };
      const yielded = Promise.withResolvers<number>();
      const takeOutput = () => {
        const committed = [{ index: applied.index + 1, data: new Uint8Array(1) }];
        return { committed, messages: [], reads: [], refusedReads: [] };
      };
      const options = {
        raft: { takeOutput, appliedTo: () => {} },
        applier: { applied, apply: () => applied.index++ },
        observer: { beforeOutput: () => {}, onApplied, onFailed: yielded.reject },
        pauseEvery: 1_000,
        bytesUntilPause: () => 0,
        ...timed({
          now: () => applied.index * applyMs + listenedMs,
          yieldTo: () => yielded.resolve(applied.index),
        }),
      };
      new Replica(options as unknown as ReplicaOptions).poke();
      expect(await yielded.promise).toBe(expected);
    },
  );
});

it.for([
  { bytes: 16 * 1024, turns: 0 },
  { bytes: 64 * 1024, turns: 2 },
])('a replica yields $turns times before it applies an entry of $bytes bytes', async ({ bytes, turns }) => {
  const committed = [{ index: 1, data: new Uint8Array(bytes) }];
  const applied = Promise.withResolvers<number>();
  let yields = 0;
  const options = {
    raft: {
      takeOutput: () => ({ committed: committed.splice(0), messages: [], reads: [], refusedReads: [] }),
      appliedTo: () => {},
    },
    applier: {
      applied: { index: 0, term: 0 },
      apply() {
        this.applied.index++;
        applied.resolve(yields);
      },
    },
    observer: { beforeOutput: () => {}, onApplied: () => {}, onFailed: applied.reject },
    pauseEvery: 1_000,
    bytesUntilPause: () => 0,
    ...timed({
      now: () => 0,
      yieldTo(callback: () => void) {
        yields++;
        queueMicrotask(callback);
      },
    }),
  };
  new Replica(options as unknown as ReplicaOptions).poke();
  expect(await applied.promise).toBe(turns);
});
