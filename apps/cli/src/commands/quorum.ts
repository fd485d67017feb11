// A command without a vote closes a collection that has lost its quorum. Its copy would keep programs that had it in memory from starting again.

import { setTimeout } from 'node:timers/promises';
import type { Collection } from 'mosaik';
import { unlessAborted } from '../waiting.ts';

/** Interval at which the quorum is checked, in ms. */
const CHECK_MS = 250;
/** Time after which a collection without a quorum is opened again, in ms. */
const REOPEN_MS = 2_000;

type Opened = Pick<Collection<unknown, unknown>, 'why' | 'stats' | 'close'>;

/** Runs `work` with a signal that also fires when the collection has no quorum, unless this node is one of its voters. */
export async function whileQuorum(
  collection: Opened,
  interrupted: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const lost = new AbortController();
  const signal = AbortSignal.any([interrupted, lost.signal]);
  const checking = setInterval(() => {
    const { member, voters } = collection.stats.group;
    if (collection.why().code === 'noQuorum' && !voters.some((voter) => voter === member)) lost.abort();
  }, CHECK_MS);
  try {
    await unlessAborted(signal, work(signal));
  } finally {
    clearInterval(checking);
  }
}

/** Closes a collection, and resolves when it may be opened again. */
export async function closeForAWhile(collection: Opened, interrupted: AbortSignal): Promise<void> {
  await collection.close();
  await setTimeout(REOPEN_MS, undefined, { signal: interrupted }).catch(() => {});
}
