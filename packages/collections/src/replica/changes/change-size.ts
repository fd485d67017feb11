import type { EncodedEntry, StateChange } from '../../state/change.ts';
import type { Job } from '../../state/jobs/job.ts';
import { StoredEntry } from '../../state/records.ts';
import { keyBytes } from '../../state/sort-key.ts';

/** Estimates the memory that a change keeps in use. Only the larger entry counts, because consecutive changes of a key share one. */
export function bytesOfChange({ key, before, after }: StateChange): number {
  return keyBytes(key) + Math.max(bytesOfEntry(before), bytesOfEntry(after));
}

function bytesOfEntry(entry: EncodedEntry | undefined): number {
  if (entry === undefined) return 0;
  if (entry instanceof StoredEntry) return entry.size;
  const { value, progress, result } = entry as EncodedEntry & Partial<Job>;
  return value.length + (progress?.length ?? 0) + (result?.length ?? 0);
}
