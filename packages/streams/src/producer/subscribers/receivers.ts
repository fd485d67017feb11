import type { Block } from '../../wire/block.ts';
import type { Subscriber } from './subscriber.ts';

/** Returns the consumers that receive a block. Most blocks go to all of them, and share one array. */
export function receiversOf(block: Block, all: readonly Subscriber[]): readonly Subscriber[] {
  let later = 0;
  for (const channel of all) if (!channel.covers(block)) later++;
  return later === 0 ? all : withoutLater(block, all);
}

/** Leaves out the consumers that were added while the journal was writing the block. They begin after it. */
function withoutLater(block: Block, all: readonly Subscriber[]): readonly Subscriber[] {
  const covering = all.filter((channel) => channel.covers(block));
  for (const channel of all) if (!channel.covers(block)) channel.begin(block.next);
  return covering;
}
