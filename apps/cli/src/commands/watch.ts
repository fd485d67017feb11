import type { Collection } from 'mosaik';
import type { Version } from 'mosaik/collections';
import type { Context } from '../context.ts';
import { fieldText } from '../output/format.ts';
import { unlessAborted } from '../waiting.ts';

type Watched = Pick<Collection<unknown, unknown>, 'changes' | 'close' | 'fresh' | 'name' | 'version' | 'why'>;

/** Interval at which the quorum is checked, in ms. */
const CHECK_MS = 250;

/**
 * Prints each change of a collection until Ctrl-C. Opens it again if it loses its quorum, because a remaining copy keeps programs that had
 * it in memory from starting again.
 */
export async function watch(context: Context, first: Watched, open: () => Promise<Watched>): Promise<void> {
  const { console, io } = context;
  const follow = async (): Promise<void> => {
    let collection = first;
    let from = first.version;
    while (true) {
      from = await printChanges(context, collection, from);
      if (io.interrupted.aborted) return;
      const { code, text } = collection.why();
      if (code === 'closed') return;
      console.warn(`waiting for ${first.name}: ${text}`);
      await collection.close();
      collection = await open();
      await collection.fresh({ signal: io.interrupted });
    }
  };
  await unlessAborted(io.interrupted, follow());
}

/** Prints changes while the collection has a quorum. Returns the version of the last one. */
async function printChanges(
  { console, io }: Context,
  collection: Watched,
  from: Version | undefined,
): Promise<Version | undefined> {
  const lost = new AbortController();
  const checking = setInterval(() => collection.why().code === 'noQuorum' && lost.abort(), CHECK_MS);
  let last = from;
  try {
    const changes = collection.changes({ from, signal: AbortSignal.any([io.interrupted, lost.signal]) });
    console.note(`watching ${collection.name}`);
    for await (const change of changes) {
      const { type, version, ...fields } = change as { type: string; version?: Version };
      await console.show(change, () => changeText(type, fields));
      last = version ?? last;
    }
    return last;
  } finally {
    clearInterval(checking);
  }
}

function changeText(type: string, fields: object): string {
  const shown = Object.entries(fields).filter(([, value]) => value !== undefined);
  return [type, ...shown.map(([name, value]) => `${name}=${fieldText(value)}`)].join('\t');
}
