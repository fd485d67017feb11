import { type Log, type PeerId, type Scope, shortId } from '@mosaik/primitives';

/** Minimum interval between alerts about one replica. Thousands of replays may wait for it. */
const ALERT_EVERY_MS = 600_000;

/** Returns a function that writes an alert about a replica that stays busy. */
export function busyAlerts(scope: Scope, log: Log): (peer: PeerId, error: Error) => void {
  const alerted = new Set<PeerId>();
  return (peer, error) => {
    if (scope.isClosing || alerted.has(peer)) return;
    alerted.add(peer);
    scope.after(ALERT_EVERY_MS, () => alerted.delete(peer));
    log.alert(
      'the replica %s stays too busy to answer: %s. Replays and views wait for data that only it may have, and mirrors may leave this data out. ' +
        'Close replays, reduce the load of that node or stop it, or set maxBusyMs of the replays and views',
      shortId(peer),
      error.message,
    );
  };
}
