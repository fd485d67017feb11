import { ByteReader, ByteWriter } from '@mosaik/primitives';
import type { LogIndex } from '@mosaik/raft';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Session } from '../src/applier/session.ts';
import { bytesOf, StoredError, type StoredResult } from '../src/applier/stored-result.ts';

const LIMITS = { maxResults: 6, maxResultBytes: 150 };
const INDEX = 1 as LogIndex;

const result = fc.oneof<fc.Arbitrary<StoredResult>[]>(
  fc.constantFrom(undefined, null, true, 0, -0, 1.5, 300, 2 ** 40),
  fc.uint8Array({ maxLength: 160, size: 'max' }),
  fc.uint8Array({ maxLength: 20 }).map((bytes) => new StoredError(bytes)),
);
const step = fc.record({
  results: fc.array(result, { minLength: 1, maxLength: 9 }),
  unsettled: fc.nat(8),
  /** Numbers of entries and of commands of other sessions that precede the run. */
  entries: fc.nat(1),
  commands: fc.nat(1),
});

/** The simple second implementation, which stores and drops one result at a time. */
class Model {
  next = 1;
  kept: Uint8Array[] = [];

  settle(stored: StoredResult): void {
    this.next++;
    this.kept.push(bytesOf(stored));
    const bytes = () => this.kept.reduce((sum, { length }) => sum + length + 16, 0);
    while (this.kept.length > LIMITS.maxResults || bytes() > LIMITS.maxResultBytes) this.kept.shift();
  }
}

function encoded(session: Session): Uint8Array {
  const writer = new ByteWriter();
  session.write(writer);
  return writer.finish();
}

function keptBy(session: Session): Uint8Array[] {
  return Array.from({ length: session.next - 1 }, (_, at) => session.find(at + 1)).flatMap((found) =>
    found === undefined ? [] : [bytesOf(found.run.results[found.place])],
  );
}

it('a session keeps the same results whether they were stored in runs, one by one, or restored from a snapshot', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 10 }), (steps) => {
      const model = new Model();
      const steady = new Session(INDEX, 0);
      let restored = new Session(INDEX, 0);
      let [index, others] = [INDEX, 0];
      for (const { results, unsettled, entries, commands } of steps) {
        [index, others] = [(index + entries) as LogIndex, others + commands];
        restored = Session.read(new ByteReader(encoded(restored)));
        const sequence = model.next;
        model.kept = model.kept.slice(Math.max(0, model.kept.length - unsettled));
        for (const stored of results) model.settle(stored);
        for (const session of [steady, restored]) {
          session.forgetUpTo(sequence - 1 - unsettled);
          session.settle({ index, sequence: sequence + others, results }, LIMITS);
          expect(keptBy(session)).toEqual(model.kept);
        }
        expect(encoded(restored)).toEqual(encoded(steady));
      }
    }),
    { numRuns: 500 },
  );
});
