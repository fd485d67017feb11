import type { LogIdentity } from './log-storage.ts';

/** Identifies a log among those of one stream. */
export function keyOf({ producer, log }: Pick<LogIdentity, 'producer' | 'log'>): string {
  return `${producer} ${log}`;
}
