import { describe, expect, it } from 'vitest';
import { DeliveryTracker } from '../../src/producer/subscribers/delivery-tracker.ts';
import type { Block } from '../../src/wire/block.ts';
import { BlockWriter } from '../../src/wire/block-writer.ts';

function blockOf(first: number, next: number): Block {
  const writer = new BlockWriter();
  for (let sequence = first; sequence < next; sequence++) writer.append(sequence, Uint8Array.of(sequence));
  return writer.seal();
}

function partOf(from: number, sequences: readonly number[], next: number): Block {
  const writer = new BlockWriter({ from });
  for (const sequence of sequences) writer.append(sequence, Uint8Array.of(sequence));
  return writer.seal(next);
}

function createTracker() {
  const undelivered: number[] = [];
  const tracker = new DeliveryTracker((data) => {
    for (const { bytes, start } of data) undelivered.push(bytes[start] as number);
  });
  /** Offers a block to consumers, which queue it or parts of it. */
  const dispatch = (shared: Block, ...queued: readonly Block[]): void => {
    for (const block of [shared, ...queued]) tracker.hold(block);
    tracker.dropped(shared);
  };
  return { tracker, dispatch, undelivered };
}

describe('the tracker of deliveries', () => {
  it('reports everything if there is no consumer', () => {
    const { dispatch, undelivered } = createTracker();
    dispatch(blockOf(0, 3));
    expect(undelivered).toEqual([0, 1, 2]);
  });

  it.each([
    ['delivered', 'dropped'],
    ['dropped', 'delivered'],
  ] as const)('omits data that one consumer has %s and another one has %s', (first, second) => {
    const { tracker, dispatch, undelivered } = createTracker();
    const block = blockOf(0, 3);
    dispatch(block, block, block);
    tracker[first](block);
    tracker[second](block);
    expect(undelivered).toEqual([]);
  });

  it('waits for the last consumer, and reports the data that this one has not received either', () => {
    const { tracker, dispatch, undelivered } = createTracker();
    const blocks = [blockOf(0, 2), blockOf(2, 4)] as const;
    for (const block of blocks) dispatch(block, block, block);
    for (const block of blocks) tracker.dropped(block);
    tracker.delivered(blocks[0]);
    expect(undelivered).toEqual([]);
    tracker.dropped(blocks[1]);
    expect(undelivered).toEqual([2, 3]);
  });

  it('reports data that matched no criteria at once and in order, although a consumer lags', () => {
    const { tracker, dispatch, undelivered } = createTracker();
    const lagging = partOf(0, [1], 3);
    dispatch(blockOf(0, 3), lagging);
    dispatch(blockOf(3, 6), partOf(0, [3, 5], 6));
    expect(undelivered).toEqual([0, 2, 4]);
    tracker.dropped(lagging);
    expect(undelivered).toEqual([0, 2, 4, 1]);
  });

  it('reports the data of a lost consumer that no other one has', () => {
    const { tracker, dispatch, undelivered } = createTracker();
    const [lost, other] = [partOf(0, [1, 2], 4), partOf(0, [0, 2, 3], 4)];
    dispatch(blockOf(0, 4), lost, other);
    tracker.dropped(lost);
    expect(undelivered).toEqual([1]);
    tracker.dropped(other);
    expect(undelivered).toEqual([1, 0, 2, 3]);
  });

  it('ignores blocks that only report the position of the producer', () => {
    const { tracker, dispatch, undelivered } = createTracker();
    const [block, empty] = [blockOf(0, 2), partOf(0, [], 2)];
    dispatch(block, block, empty);
    tracker.delivered(empty);
    tracker.dropped(block);
    expect(undelivered).toEqual([0, 1]);
  });
});
