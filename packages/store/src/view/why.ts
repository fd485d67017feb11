import type { Why } from '@mosaik/streams';
import type { ViewStats } from './view.ts';

/** Alert of a view whose events have no subscriber. It contains its name, and the message of the error. */
export const STOPPED =
  'the view "%s" has stopped: %s. After removing the cause, open the view again. If its state is wrong, increase its version';

/** Explains the state of a view by that of its replay, which is undefined until the view has restored a snapshot or found none. */
export function whyView(
  replay: Why | undefined,
  { gaps, missing, isCaughtUp }: ViewStats & { readonly isCaughtUp: boolean },
): Why {
  if (replay === undefined) {
    const text = 'waiting for a replica of the stream, or for the snapshot of another node';
    return { isOnline: false, text, facts: {} };
  }
  const lacked = missing > 0 ? `lacks ${missing} datums` : `has had ${gaps} gaps`;
  const text = gaps + missing === 0 ? replay.text : `${replay.text}; the state ${lacked}`;
  return { isOnline: isCaughtUp, text, facts: { ...replay.facts, gaps } };
}
