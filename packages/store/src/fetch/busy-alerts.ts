import { type Log, type PeerId, type Scope, shortId } from '@mosaik/primitives';
import { limitedAlerts } from '../alerts.ts';

/** Returns a function that writes an alert about a replica that stays busy. */
export function busyAlerts(scope: Scope, log: Log): (peer: PeerId, error: Error) => void {
  const alert = limitedAlerts(scope, log);
  return (peer, error) => {
    alert(
      peer,
      'the replica %s stays too busy to answer: %s. Replays and views wait for data that only it may have, and mirrors may leave this data out. ' +
        'A slow connection to it can cause this, too. Otherwise close replays, reduce the load of that node or stop it, or set maxBusyMs of the replays and views',
      shortId(peer),
      error.message,
    );
  };
}
