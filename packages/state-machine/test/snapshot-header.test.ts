import type { LogPosition } from '@mosaik/raft';
import { expect, it } from 'vitest';
import { SESSION_LIMITS, SessionTable } from '../src/applier/session-table.ts';
import { readHeader, writeHeader } from '../src/applier/snapshot-header.ts';

it('reads the snapshot of a machine whose signature begins with a byte order mark', () => {
  const origin = { signature: '\ufeffshop.stock', position: { index: 1, term: 1 } as LogPosition };
  const sessions = new SessionTable(SESSION_LIMITS);
  const bytes = writeHeader({ switches: new Uint8Array(0), sessions, nowMs: 0, commands: 7 }, origin);
  expect(readHeader(bytes, origin, SESSION_LIMITS).commands).toBe(7);
});
