import { groupId, type PeerId, systemRuntime } from '@mosaik/primitives';
import type { Entry, LogIndex, Term } from '@mosaik/raft';
import { memory } from '@mosaik/raft-log';
import { expect, it } from 'vitest';
import { openLog } from '../../src/member/incarnation/log-recovery.ts';

it('opens a log with more small entries than a function can have arguments', async () => {
  const options = { group: groupId('small entries'), peer: 'a'.repeat(64) as PeerId, runtime: systemRuntime };
  const log = await memory().open(options);
  const data = new Uint8Array(8);
  const entries = Array.from(
    { length: 500_000 },
    (_, place): Entry => ({ index: (place + 1) as LogIndex, term: 1 as Term, kind: 'command', data }),
  );
  await log.append({ entries });
  Object.assign(log.recovered, { last: { index: entries.length, term: 1 } });
  const { stored } = await openLog({ ...options, storage: { ...memory(), open: async () => log } });
  expect(stored.entries).toHaveLength(entries.length);
});
