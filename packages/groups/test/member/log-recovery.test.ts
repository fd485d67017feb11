import { groupId, type PeerId, systemRuntime, yieldNow } from '@mosaik/primitives';
import type { Entry, LogIndex, Term } from '@mosaik/raft';
import { type LogStorage, memory, StorageDamagedError } from '@mosaik/raft-log';
import type { Applier } from '@mosaik/state-machine/applier';
import { describe, expect, it } from 'vitest';
import { openLog, restoreFrom } from '../../src/member/incarnation/log-recovery.ts';

it('opens a log with more small entries than a function can have arguments', { tags: 'slow' }, async () => {
  const options = { group: groupId('small entries'), peer: 'a'.repeat(64) as PeerId, runtime: systemRuntime };
  const log = await memory().open(options);
  const data = new Uint8Array(8);
  const entries = Array.from(
    { length: 500_000 },
    (_, place): Entry => ({ index: (place + 1) as LogIndex, term: 1 as Term, kind: 'command', data }),
  );
  await log.append({ entries });
  Object.assign(log.recovered, { last: { index: entries.length, term: 1 } });
  const { stored } = await openLog({ ...options, storage: { ...memory(), open: async () => log } });
  expect(stored.entries).toHaveLength(entries.length);
});

describe('restoring a snapshot', () => {
  const CHUNKS = 20;

  /** Restores chunks that contain their positions. Each read takes a turn, and fails from `damagedFrom` on. */
  async function restore(restored: number[], damagedFrom = CHUNKS): Promise<{ concurrentReads: number }> {
    let [pending, concurrentReads] = [0, 0];
    const reader = {
      meta: { index: 1 },
      manifest: { bytes: CHUNKS, chunkHashes: Array.from({ length: CHUNKS }) },
      async read(position: number) {
        concurrentReads = Math.max(concurrentReads, ++pending);
        await yieldNow(systemRuntime);
        pending--;
        if (position >= damagedFrom) throw new StorageDamagedError('log', `chunk ${position} is damaged`);
        return Uint8Array.of(position);
      },
      free: (chunk: Uint8Array) => chunk.fill(0),
      [Symbol.asyncDispose]: async () => {},
    };
    const applier = {
      async restore(_meta: unknown, chunks: AsyncIterable<Uint8Array>) {
        for await (const chunk of chunks) restored.push(...chunk);
      },
    };
    const log = { openSnapshot: async () => reader } as unknown as LogStorage;
    await restoreFrom(log, applier as unknown as Applier<unknown, unknown, unknown>, systemRuntime);
    return { concurrentReads };
  }

  it('reads four chunks at once, and passes them on in order', async () => {
    const restored: number[] = [];
    expect(await restore(restored)).toEqual({ concurrentReads: 4 });
    expect(restored).toEqual(Array.from({ length: CHUNKS - 1 }, (_, place) => place + 1));
  });

  it('reports only the first damaged chunk, after the intact ones before it', async () => {
    const restored: number[] = [];
    await expect(restore(restored, 3)).rejects.toThrow('chunk 3 is damaged');
    expect(restored).toEqual([1, 2]);
  });
});
