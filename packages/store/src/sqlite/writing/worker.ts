/** A thread that writes stores. */
import { freeMemory } from '@mosaik/primitives';
import { FileTurns, sendReplies, serve, type WorkerRequest } from '@mosaik/sqlite';
import type { ForStore } from '../messages.ts';
import { StoreWriter, type WriterRequest } from './store-writer.ts';

const writers = new Map<number, StoreWriter>();

type StoreWork = ForStore<WriterRequest['work']>;

const turns = new FileTurns<WorkerRequest<StoreWork>>({
  fileOf: ({ work }) => work.store,
  isSlow: ({ work }) => work.kind === 'call' && (work.method === 'open' || work.method === 'close'),
  run(store, requests) {
    const writer = writers.get(store) ?? new StoreWriter();
    writer.run(requests, sendReplies);
    if (writer.isOpen) writers.set(store, writer);
    else writers.delete(store);
    // This thread creates few objects, so its garbage collections are rare.
    for (const { work } of requests) if (work.kind === 'append') freeMemory(work.bytes);
  },
});

serve<StoreWork>((requests) => turns.take(requests));
