import type { LogStore } from '../log/log-storage.ts';

const PROBE = { name: 'room for data', bytes: 256 * 1024 } as const;

/** Writes and removes some data. Rejects with the error of the storage if a full disk still has no room. */
export async function probeDisk(storage: LogStore): Promise<void> {
  await storage.saveSnapshot(PROBE.name, new Uint8Array(PROBE.bytes));
  await storage.saveSnapshot(PROBE.name, new Uint8Array(0));
}
