import { groupId, sleep } from '@mosaik/primitives';
import type { Entry, LogIndex, Term } from '@mosaik/raft';
import { memory } from '@mosaik/raft-log';
import type { World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { RetentionLeases } from '../../src/catch-up/retention-leases.ts';
import { Snapshots } from '../../src/member/incarnation/snapshots.ts';
import { createLineage } from '../../src/wire/lineage.ts';
import { inWorld } from '../support/world.ts';

const MIB = 1024 ** 2;
const CHUNK = new Uint8Array(MIB / 4);
const CHUNKS = 128;
/** Virtual time that encoding a chunk takes. */
const CHUNK_MS = 4;
const FULL_SPEED_MS = CHUNKS * CHUNK_MS;
const term = 1 as Term;

/** Returns a member with a state of 32 MiB, which needs a snapshot after entries of 16 MiB. */
async function startMember(world: World, snapshotEvery = 10_000) {
  const { runtime } = world.host('member');
  const log = await memory().open({ group: groupId('large'), runtime });
  const replica = {
    appliedBytes: 0,
    appliedWeight: 0,
    isOver: false,
    snapshotAt: (index: LogIndex) => ({ index, term, configuration: { voters: [], learners: [] } }),
    compacted: () => {},
  };
  async function* encode(): AsyncGenerator<Uint8Array> {
    for (let chunk = 0; chunk < CHUNKS; chunk++) yield await sleep(runtime, CHUNK_MS).then(() => CHUNK);
  }
  const applier = {
    applied: { index: 0 },
    versionSince: 0,
    estimateBytes: () => 0,
    captureSteps: 0,
    snapshot: () => ({ chunks: encode() }),
  };
  const failures: string[] = [];
  const snapshots = new Snapshots({
    runtime,
    log,
    lineage: createLineage(runtime),
    replica,
    applier,
    settings: { snapshotEvery, retainEntries: 10_000, retainFetchedEntries: 0 },
    bytes: 32 * MIB,
    leases: new RetentionLeases(runtime),
    fail: (error: Error) => failures.push(error.message),
  } as unknown as ConstructorParameters<typeof Snapshots>[0]);
  const apply = (bytes: number): void => {
    const index = ++applier.applied.index as LogIndex;
    void log.append({ entries: [{ index, term, kind: 'command', data: new Uint8Array(1) } as Entry] });
    replica.appliedBytes += bytes;
    replica.appliedWeight += bytes;
    snapshots.applied(index);
  };
  /** Begins a snapshot, and applies an entry every 10 ms until it has ended. Returns its duration in ms. */
  const snapshotUnderLoad = async (
    entryBytes: number,
    loadMs = Number.POSITIVE_INFINITY,
  ): Promise<number> => {
    const [sinceMs, { taken }] = [runtime.now(), snapshots];
    apply(16 * MIB);
    while (snapshots.taken === taken) {
      await world.sleep(10);
      if (runtime.now() - sinceMs < loadMs && snapshots.taken === taken) apply(entryBytes);
    }
    return runtime.now() - sinceMs;
  };
  return { replica, applier, snapshots, failures, apply, snapshotUnderLoad };
}

describe('a member that writes a large snapshot', () => {
  it('takes a fifth of the time while the group applies commands', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { snapshotUnderLoad } = await startMember(world);
      expect((await snapshotUnderLoad(100)) / FULL_SPEED_MS).toBeCloseTo(5, 0);
    }));

  it('stops resting when the group has been idle for a second', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { snapshotUnderLoad } = await startMember(world);
      expect(await snapshotUnderLoad(100, 0)).toBeLessThan(1_000 + FULL_SPEED_MS);
    }));

  it('finishes when the log has grown halfway to the size that needs the next one', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { snapshotUnderLoad, replica } = await startMember(world);
      await snapshotUnderLoad(100_000);
      expect((replica.appliedBytes - 16 * MIB) / (16 * MIB)).toBeCloseTo(0.5, 1);
    }));

  it('finishes when half of the entries that need the next one are applied', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { snapshotUnderLoad, applier } = await startMember(world, 200);
      await snapshotUnderLoad(100);
      expect(applier.applied.index / 200).toBeCloseTo(0.5, 1);
    }));

  it('does not rest after a switch to another version of the state machine', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { snapshotUnderLoad, applier } = await startMember(world);
      applier.versionSince = 1;
      expect(await snapshotUnderLoad(100)).toBeLessThan(1.1 * FULL_SPEED_MS);
    }));

  it('takes the one after a version switch when an earlier one has ended, without further entries', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { apply, applier, snapshots } = await startMember(world);
      apply(16 * MIB);
      applier.versionSince = 2;
      apply(1);
      await world.until(() => snapshots.taken === 2, { withinMs: 10_000 });
      expect(snapshots.lastIndex).toBe(2);
    }));

  it('fails if the state machine throws in the one that it makes up for', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { apply, applier, snapshots, failures } = await startMember(world);
      apply(16 * MIB);
      applier.versionSince = 2;
      applier.snapshot = () => {
        throw new Error('no snapshot');
      };
      apply(1);
      await snapshots.idle();
      expect(failures).toEqual(['no snapshot']);
    }));

  it('finishes before the next multiple of snapshotEvery, at which all members take one', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { snapshotUnderLoad, apply, applier } = await startMember(world, 1_000);
      while (applier.applied.index < 900) apply(1);
      await snapshotUnderLoad(100);
      expect(applier.applied.index).toBeLessThan(1_000);
    }));

  it.for([
    { title: 'finishes its first one', isFirst: true, isSwitch: false, taken: 1 },
    { title: 'abandons a later one', isFirst: false, isSwitch: false, taken: 1 },
    { title: 'finishes the one after a switch of the version', isFirst: false, isSwitch: true, taken: 2 },
  ])('$title when it closes', ({ isFirst, isSwitch, taken }) =>
    inWorld({ seed: 1 }, async (world) => {
      const { snapshotUnderLoad, apply, applier, replica, snapshots, failures } = await startMember(world);
      if (!isFirst) await snapshotUnderLoad(100);
      if (isSwitch) applier.versionSince = applier.applied.index + 1;
      apply(17 * MIB);
      await world.sleep(100);
      replica.isOver = true;
      const sinceMs = world.runtime.now();
      await snapshots.idle();
      expect([snapshots.taken, failures]).toEqual([taken, []]);
      expect(world.runtime.now() - sinceMs).toBeLessThan(FULL_SPEED_MS);
    }),
  );
});
