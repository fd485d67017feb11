import type { Why } from '@mosaik/streams';
import type { ViewStats } from './view.ts';

/** Explains the state of a view by that of its replay, which is undefined until the view has restored a snapshot or found none. */
export function whyView(
  replay: Why | undefined,
  { gaps, missing, isCaughtUp }: ViewStats & { readonly isCaughtUp: boolean },
): Why {
  if (replay === undefined) {
    const text = 'waiting for a replica of the stream, or for the snapshot of another node';
    return { isOnline: false, text, facts: {} };
  }
  const lacked = gaps > 0 ? `the data of ${gaps} gaps` : `${missing} datums since an earlier gap`;
  const text = gaps + missing === 0 ? replay.text : `${replay.text}; the state lacks ${lacked}`;
  return { isOnline: isCaughtUp, text, facts: { ...replay.facts, gaps } };
}
