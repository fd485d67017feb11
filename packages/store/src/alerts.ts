import type { Log, Scope } from '@mosaik/primitives';

/** Minimum interval between alerts about one problem. Thousands of replays may run into it. */
const ALERT_EVERY_MS = 600_000;

/** Writes an alert, unless one with the same key was written recently. */
export type LimitedAlert = (key: string, ...message: Parameters<Log['alert']>) => void;

/** Creates a {@link LimitedAlert}. It writes nothing while the scope closes. */
export function limitedAlerts(scope: Scope, log: Log): LimitedAlert {
  const alerted = new Set<string>();
  return (key, ...message) => {
    if (scope.isClosing || alerted.has(key)) return;
    alerted.add(key);
    scope.after(ALERT_EVERY_MS, () => alerted.delete(key));
    log.alert(...message);
  };
}
