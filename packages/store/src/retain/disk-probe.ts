import {
  ITEMS_PER_TURN,
  type Runtime,
  SingleFlight,
  sleep,
  TurnBudget,
  throwIfAborted,
} from '@mosaik/primitives';
import type { LogStore } from '../log/log-storage.ts';

const PROBE = { name: 'room for data', bytes: 256 * 1024 } as const;
const PROBE_EVERY_MS = 1_000;
const WAITING = 'waiting for a disk';

/** The logs that wait for a storage. They share its probes, because a probe for each of 200 streams took a third of a core. */
interface Waiters {
  readonly runtime: Runtime;
  readonly probes: SingleFlight<void>;
  readonly budget: TurnBudget;
  lastProbe?: Promise<boolean>;
}

const waitersByStorage = new WeakMap<LogStore, Waiters>();

/**
 * Resolves when a storage that has failed can store data again, after a second at the earliest.
 *
 * @throws {AbortedError} when the signal is aborted.
 */
export async function untilWritable(storage: LogStore, runtime: Runtime, signal: AbortSignal): Promise<void> {
  await sleep(runtime, PROBE_EVERY_MS, { signal });
  const waiters = waitersOf(storage, runtime);
  const probeUntilWritable = async (unwanted: AbortSignal): Promise<void> => {
    while (true) {
      waiters.lastProbe = isWritable(storage);
      if (await waiters.lastProbe) return;
      await sleep(runtime, PROBE_EVERY_MS, { signal: unwanted });
    }
  };
  try {
    await waiters.probes.run('', { signal }, probeUntilWritable);
  } finally {
    // A probe that outlived its callers could open the files again after the node has released them.
    await waiters.lastProbe;
  }
  await waiters.budget.admit();
  throwIfAborted(signal, WAITING);
}

function waitersOf(storage: LogStore, runtime: Runtime): Waiters {
  const known = waitersByStorage.get(storage);
  // A storage can outlive a simulated process, whose timers no longer fire.
  if (known?.runtime === runtime) return known;
  const probes = new SingleFlight<void>(() => WAITING);
  const waiters = { runtime, probes, budget: new TurnBudget(runtime, ITEMS_PER_TURN) };
  waitersByStorage.set(storage, waiters);
  return waiters;
}

/** Writes and removes some data. */
async function isWritable(storage: LogStore): Promise<boolean> {
  try {
    await storage.saveSnapshot(PROBE.name, new Uint8Array(PROBE.bytes));
    await storage.saveSnapshot(PROBE.name, new Uint8Array(0));
    return true;
  } catch {
    return false;
  }
}
