import { createLog, shortId } from '@mosaik/primitives';
import type { Fanout } from './fanout.ts';

/** Time for which a closing producer still delivers the data that it has accepted. */
export const FINISH_MS = 5_000;

const log = createLog('streams');

/** Ends a stream for its consumers. Alerts if one of them may lack data, because it gets a gap only if the producer returns. */
export async function finishOrAlert(fanout: Fanout, stream: string, turn: Promise<void>): Promise<void> {
  const slow = await fanout.finish(FINISH_MS, turn);
  // Shares have an alert of their own.
  const peers = new Set(slow.flatMap(({ isShare, info }) => (isShare ? [] : [shortId(info.peer)])));
  if (peers.size === 0) return;
  log.alert(
    'the producer of "%s" was closed before the consumers on %s had confirmed all data, so they may lack some. To give slow consumers more time, await flushed() before close()',
    stream,
    [...peers].join(', '),
  );
}
