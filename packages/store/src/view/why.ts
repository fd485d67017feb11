import type { Why } from '@mosaik/streams';
import type { ViewStats } from './view.ts';

const HANDLE_GAPS = 'Subscribe to its events to handle it; stats.gaps counts it';

/** Alerts of a view whose events have no subscriber. They contain its name, and that of its stream. */
export const LACKS_DATA: string = `the view "%s" lacks data of "%s" that is no longer retained, or is invalid. ${HANDLE_GAPS}`;
export const MAY_LACK_END: string = `the view "%s" may lack the last data of a log of "%s" that its producer has lost. ${HANDLE_GAPS}`;
export const RESTORED_LACKING =
  'the view "%s" has restored a snapshot of another node that lacks %d datums. They were no longer retained, or invalid on that node. If its schema is outdated, increase the version of the view';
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
  const lacked = gaps > 0 ? `the data of ${gaps} gaps` : `${missing} datums since an earlier gap`;
  const text = gaps + missing === 0 ? replay.text : `${replay.text}; the state lacks ${lacked}`;
  return { isOnline: isCaughtUp, text, facts: { ...replay.facts, gaps } };
}
