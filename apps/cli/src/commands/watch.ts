import { setTimeout } from 'node:timers/promises';
import type { Collection } from 'mosaik';
import type { Version } from 'mosaik/collections';
import type { Context } from '../context.ts';
import { fieldText } from '../output/format.ts';
import { unlessAborted } from '../waiting.ts';

type Watched = Pick<Collection<unknown, unknown>, 'changes' | 'close' | 'fresh' | 'name' | 'version' | 'why'>;

/** Interval at which the quorum is checked, in ms. */
const CHECK_MS = 250;
/** Time after which a collection without a quorum is opened again, in ms. */
const REOPEN_MS = 2_000;

/**
 * Prints each change of a collection until Ctrl-C. Opens it again if it loses its quorum, because a remaining copy keeps programs that had
 * it in memory from starting again.
 */
export async function watch(context: Context, first: Watched, open: () => Promise<Watched>): Promise<void> {
  const { console, io } = context;
  const position = { last: first.version, isWatching: false };
  for (let collection = first; ; collection = await open()) {
    await whileQuorum(collection, io.interrupted, async (signal) => {
      if (collection !== first) await collection.fresh({ signal });
      const changes = collection.changes({ from: position.last, signal });
      console.note(`watching ${collection.name}`);
      position.isWatching = true;
      for await (const change of changes) {
        const { type, version, ...fields } = change as { type: string; version?: Version };
        await console.show(change, () => changeText(type, fields));
        position.last = version ?? position.last;
      }
    });
    const { code, text } = collection.why();
    if (io.interrupted.aborted || code === 'closed') return;
    if (position.isWatching) console.warn(`waiting for ${first.name}: ${text}`);
    position.isWatching = false;
    await collection.close();
    await setTimeout(REOPEN_MS, undefined, { signal: io.interrupted }).catch(() => {});
    if (io.interrupted.aborted) return;
  }
}

/** Runs `work` with a signal that also fires when the collection has no quorum. */
async function whileQuorum(
  collection: Watched,
  interrupted: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const lost = new AbortController();
  const signal = AbortSignal.any([interrupted, lost.signal]);
  const checking = setInterval(() => collection.why().code === 'noQuorum' && lost.abort(), CHECK_MS);
  try {
    await unlessAborted(signal, work(signal));
  } finally {
    clearInterval(checking);
  }
}

function changeText(type: string, fields: object): string {
  const shown = Object.entries(fields).filter(([, value]) => value !== undefined);
  return [type, ...shown.map(([name, value]) => `${name}=${fieldText(value)}`)].join('\t');
}
