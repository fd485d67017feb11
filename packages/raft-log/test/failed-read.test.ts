import type { LogIndex } from '@mosaik/raft';
import { expect, it } from 'vitest';
import { withDatabase } from './support/database.ts';

const chunkAt = (position: number) =>
  ({ kind: 'chunk', snapshot: 1, position, bytes: Uint8Array.of(1) }) as const;
const MISSING = { kind: 'readChunk', snapshot: 2, position: 0 } as const;
const FAILED = { failure: expect.objectContaining({ kind: 'damaged' }) };

it('a failed read in a transaction of SQLite fails the writes before and after it, and all later operations', () =>
  withDatabase((database) => {
    expect(database.run([chunkAt(0), MISSING, chunkAt(1)])).toEqual([FAILED, FAILED, FAILED]);
    expect(database.run([{ kind: 'close', commit: 0 as LogIndex }])).toEqual([FAILED]);
  }));

it('a failed read outside a transaction of SQLite does not fail later writes', () =>
  withDatabase((database) => {
    expect(database.run([MISSING])).toEqual([FAILED]);
    expect(database.run([chunkAt(0)])).toEqual([{ value: undefined }]);
  }));
