import { equalBytes, type GroupId } from '@mosaik/primitives';
import type { Entry, LogIndex, Term } from '@mosaik/raft';
import { isLongSimulation } from '@mosaik/testing/seeds';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { EntryMemory } from '../src/entry-memory.ts';
import { LogState } from '../src/log-state.ts';
import { manifestOf } from '../src/manifest.ts';
import type { Incarnation } from '../src/storage.ts';

function entryOf(index: number, size: number, term = 1): Entry {
  const data = new Uint8Array(size).fill(index + 101 * term);
  return { index: index as LogIndex, term: term as Term, kind: 'command', data };
}

function snapshotAt(state: LogState, index: number, term: Term): void {
  const meta = { index: index as LogIndex, term, configuration: { voters: [], learners: [] } };
  state.adopt({ meta, manifest: manifestOf(0, []), chunks: [] });
}

it('a log in memory reuses the memory of pruned entries', () => {
  const memory = new EntryMemory();
  const buffers = new Set<ArrayBufferLike>();
  for (let index = 1; index <= 2_000; index++) {
    buffers.add(memory.keep(entryOf(index, 16_000)).data.buffer);
    memory.releaseUpTo(index - 32);
  }
  expect(buffers.size).toBeLessThan(12);
});

it('logs in memory share their unused memory, so that an idle log holds none', () => {
  const buffers = new Set<ArrayBufferLike>();
  for (let count = 0; count < 50; count++) {
    const memory = new EntryMemory();
    for (let index = 1; index <= 160; index++) {
      const { buffer } = memory.keep(entryOf(index, 16_000)).data;
      if (buffer.byteLength === 256 * 1024) buffers.add(buffer);
    }
    memory.releaseUpTo(160);
  }
  expect(buffers.size).toBeLessThan(12);
});

it('a log with few entries takes no large segment that another log has released', () => {
  const busy = new EntryMemory();
  for (let index = 1; index <= 160; index++) busy.keep(entryOf(index, 16_000));
  busy.releaseUpTo(160);
  expect(new EntryMemory().keep(entryOf(1, 100)).data.buffer.byteLength).toBe(1024);
});

/** A log in memory, and the entries that it should have. */
class ModelledLog {
  readonly state = new LogState('group' as GroupId, '' as Incarnation);
  readonly expected: Entry[] = [];
  #next = 1;
  #term = 1;

  append(count: number, size: number): void {
    const entries = Array.from({ length: count }, () => entryOf(this.#next++, size, this.#term));
    this.state.append({ entries });
    this.expected.push(...entries);
  }

  truncate(count: number): void {
    const [first] = this.expected.splice(-count);
    if (first === undefined) return;
    this.state.append({ truncateFrom: first.index });
    this.#next = first.index;
    this.#term++;
  }

  prune(count: number): void {
    const last = this.expected.splice(0, count).at(-1);
    if (last === undefined) return;
    snapshotAt(this.state, last.index, last.term);
    this.state.prune(last.index);
  }

  install(count: number): void {
    this.expected.length = 0;
    this.#next += count;
    snapshotAt(this.state, this.#next - 1, ++this.#term as Term);
  }
}

const step = fc.record({
  kind: fc.constantFrom('append', 'append', 'append', 'truncate', 'prune', 'install'),
  count: fc.integer({ min: 1, max: 12 }),
  size: fc.constantFrom(0, 100, 30_000, 65_536, 65_537),
});

it('reusing memory changes neither the entries of a log nor those that were read earlier', {
  tags: 'slow',
}, async () => {
  const property = fc.property(fc.array(step, { minLength: 30, maxLength: 60 }), (steps) => {
    const log = new ModelledLog();
    const reads = steps.flatMap(({ kind, count, size }) => {
      log[kind](count, size);
      return log.expected.map(({ index, data }) => {
        const [read] = log.state.read({ from: index, to: index }, 'memory');
        return { index, data, read };
      });
    });
    const changed = reads.filter(({ data, read }) => read === undefined || !equalBytes(read.data, data));
    expect(changed.map(({ index }) => index)).toEqual([]);
  });
  await fc.assert(property, { numRuns: isLongSimulation ? 20 : 6 });
});
