/** A thread that writes stores. */
import { freeMemory } from '@mosaik/primitives';
import { serve } from '@mosaik/sqlite';
import type { StoreFailure } from '../failure.ts';
import type { ForStore } from '../messages.ts';
import { StoreWriter, type WriterRequest } from './store-writer.ts';

const writers = new Map<number, StoreWriter>();

serve<ForStore<WriterRequest['work']>, unknown, StoreFailure>((requests, reply) => {
  for (const [store, own] of Map.groupBy(requests, ({ work }) => work.store)) {
    const writer = writers.get(store) ?? new StoreWriter();
    writer.run(own, reply);
    if (writer.isOpen) writers.set(store, writer);
    else writers.delete(store);
  }
  // This thread creates few objects, so its garbage collections are rare.
  for (const { work } of requests) if (work.kind === 'append') freeMemory(work.bytes);
});
