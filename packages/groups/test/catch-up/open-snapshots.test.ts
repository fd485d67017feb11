import type { LogIndex, Term } from '@mosaik/raft';
import { type LogStorage, memory } from '@mosaik/raft-log';
import { createWorld, type World } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { OpenSnapshots } from '../../src/catch-up/open-snapshots.ts';

interface Shelf {
  readonly world: World;
  readonly readers: OpenSnapshots;
  /** Installs a snapshot. */
  take(index: number): Promise<void>;
  /** File of the snapshot that a member receives. */
  given(member: string): Promise<number | undefined>;
}

async function inShelf(test: (shelf: Shelf) => Promise<void>): Promise<void> {
  const world = createWorld({ seed: 1 });
  await world.run(async () => {
    const log = await memory().open({ group: 'g' as never, runtime: world.runtime });
    const readers = new OpenSnapshots(world.runtime, log);
    await test({
      world,
      readers,
      take: (index) => takeSnapshot(log, index),
      given: async (member) => (await readers.newest(member))?.meta.index,
    });
  });
}

async function takeSnapshot(log: LogStorage, index: number): Promise<void> {
  const meta = {
    index: index as LogIndex,
    term: 1 as Term,
    configuration: { voters: [], learners: [] },
  };
  const stage = await log.stageSnapshot(meta);
  await stage.write(Uint8Array.of(index));
  await stage.commit();
}

it('a snapshot that a member reads is kept, however many follow it', () =>
  inShelf(async ({ readers, take, given }) => {
    await take(1);
    expect(await given('slow')).toBe(1);
    for (let index = 2; index < 20; index++) {
      await take(index);
      expect(await given('other')).toBe(index);
    }
    const reader = await readers.at(1 as LogIndex, 'slow');
    expect(await reader?.read(0)).toEqual(Uint8Array.of(1));
  }));

it('while three are read, others get the newest of them', () =>
  inShelf(async ({ world, readers, take, given }) => {
    for (const [place, member] of ['a', 'b', 'c'].entries()) {
      await take(place + 1);
      expect(await given(member)).toBe(place + 1);
    }
    await take(4);
    expect(await given('d')).toBe(3);
    // The first one has received its chunk, and has not requested another one.
    await world.sleep(40_000);
    for (const [index, member] of [[2, 'b'] as const, [3, 'c'] as const])
      expect(await readers.at(index as LogIndex, member)).toBeDefined();
    await world.sleep(40_000);
    expect(await given('d')).toBe(4);
    expect(await readers.at(1 as LogIndex, 'a')).toBeUndefined();
  }));

it('a replaced snapshot is closed when its last reader has caught up', () =>
  inShelf(async ({ readers, take, given }) => {
    await take(1);
    await Promise.all([given('a'), given('b')]);
    await take(2);
    await readers.release('a');
    expect(await readers.at(1 as LogIndex, 'b')).toBeDefined();
    await readers.release('b');
    expect(await readers.at(1 as LogIndex, 'b')).toBeUndefined();
  }));

it('a replaced snapshot is closed 20 minutes after its last read', () =>
  inShelf(async ({ world, readers, take, given }) => {
    await take(1);
    await given('slow');
    await take(2);
    for (const minutes of [19, 19, 21]) {
      await world.sleep(minutes * 60_000);
      expect((await readers.at(1 as LogIndex, 'slow')) !== undefined).toBe(minutes < 20);
    }
  }));

it('the snapshot of a member that has stopped reading is closed although another member reads', () =>
  inShelf(async ({ world, readers, take, given }) => {
    await take(1);
    await given('stopped');
    await take(2);
    await world.sleep(1_000);
    await given('slow');
    for (let minute = 0; minute < 21; minute++) {
      await world.sleep(60_000);
      await readers.at(2 as LogIndex, 'slow');
    }
    expect(await readers.at(1 as LogIndex, 'stopped')).toBeUndefined();
  }));

it('the snapshot of a member is closed when it changes to one that is already open', () =>
  inShelf(async ({ readers, take, given }) => {
    await take(1);
    await given('restarted');
    await take(2);
    await given('other');
    await given('restarted');
    expect(await readers.at(1 as LogIndex, 'restarted')).toBeUndefined();
  }));

it('a replaced snapshot is closed a minute after its reader has disconnected, unless it reads again', () =>
  inShelf(async ({ world, readers, take, given }) => {
    await take(1);
    await given('joiner');
    await take(2);
    for (const seconds of [59, 59, 61]) {
      await world.sleep(30_000);
      readers.disconnected('joiner');
      await world.sleep(seconds * 1_000);
      expect((await readers.at(1 as LogIndex, 'joiner')) !== undefined).toBe(seconds < 60);
    }
  }));

it('the snapshot of a member that is disconnected for a moment is kept when another one needs a newer one', () =>
  inShelf(async ({ readers, take, given }) => {
    await take(1);
    await given('flapping');
    readers.disconnected('flapping');
    await take(2);
    await given('other');
    expect(await readers.at(1 as LogIndex, 'flapping')).toBeDefined();
  }));
