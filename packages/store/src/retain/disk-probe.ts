import type { LogStore } from '../log/log-storage.ts';

const PROBE = { name: 'room for data', bytes: 256 * 1024 } as const;

/** The running probes. When a disk is full, all streams of its storage ask every second. */
const probes = new WeakMap<LogStore, Promise<void>>();

/** Writes and removes some data. Rejects with the error of the storage if a full disk still has no room. */
export function probeDisk(storage: LogStore): Promise<void> {
  const probe = probes.get(storage) ?? writeProbe(storage).finally(() => probes.delete(storage));
  probes.set(storage, probe);
  return probe;
}

async function writeProbe(storage: LogStore): Promise<void> {
  await storage.saveSnapshot(PROBE.name, new Uint8Array(PROBE.bytes));
  await storage.saveSnapshot(PROBE.name, new Uint8Array(0));
}
