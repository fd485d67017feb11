import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CriteriaWriter } from '../../src/producer/subscribers/criteria-writer.ts';
import type { Block } from '../../src/wire/block.ts';
import { BlockCursor, scanBlock } from '../../src/wire/block-reader.ts';
import { BlockWriter } from '../../src/wire/block-writer.ts';

/** Even data matches the criteria, in runs that fill blocks. */
const runs = fc.array(fc.array(fc.nat({ max: 255 }), { minLength: 1, maxLength: 20 }), { maxLength: 20 });

function numbersIn(block: Block): [place: number, value: number][] {
  const cursor = new BlockCursor(block);
  const numbers: [number, number][] = [];
  while (!cursor.isDone) {
    const [value] = cursor.take();
    numbers.push([cursor.sequence, value as number]);
  }
  return numbers;
}

function copyEven(block: Block, writer: CriteriaWriter): void {
  const cursor = new BlockCursor(block);
  while (!cursor.isDone) if ((cursor.take()[0] as number) % 2 === 0) writer.copy(cursor);
}

describe('a filtered view of blocks', () => {
  it('keeps matching data at its position, in consecutive blocks', async () => {
    await fc.assert(
      fc.property(runs, fc.nat({ max: 1_000 }), (data, first) => {
        const criteriaWriter = new CriteriaWriter(first);
        const writer = new BlockWriter();
        const seen: [number, number][] = [];
        let sequence = first;
        let reported = first;
        const follow = (block: Block | undefined): void => {
          if (block === undefined) return;
          const scanned = scanBlock(block.bytes);
          expect(scanned).toMatchObject({ first: reported, next: block.next, count: block.count });
          reported = scanned.next;
          seen.push(...numbersIn(scanned));
        };
        for (const run of data) {
          for (const value of run) writer.append(sequence++, Uint8Array.of(value));
          copyEven(writer.seal(), criteriaWriter);
          follow(criteriaWriter.seal(sequence));
        }
        follow(criteriaWriter.rest(sequence));
        expect(reported).toBe(sequence);
        const all = data.flat().map((value, index): [number, number] => [first + index, value]);
        expect(seen).toEqual(all.filter(([, value]) => value % 2 === 0));
      }),
    );
  });

  it('reports the position of the producer when no data matches for long', () => {
    const criteriaWriter = new CriteriaWriter(0);
    const writer = new BlockWriter();
    const reported: number[] = [];
    for (let sequence = 0; sequence < 5_000; sequence++) {
      writer.append(sequence, Uint8Array.of(1));
      const block = criteriaWriter.seal(writer.seal().next);
      if (block !== undefined) reported.push(block.next);
    }
    expect(reported).toEqual([1_024, 2_048, 3_072, 4_096]);
    expect(criteriaWriter.rest(5_000)).toMatchObject({ first: 4_096, next: 5_000, count: 0 });
    expect(criteriaWriter.rest(5_000)).toBeUndefined();
  });
});
