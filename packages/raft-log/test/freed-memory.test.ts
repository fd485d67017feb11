import { expect, it } from 'vitest';
import { encodeEntries } from '../src/sqlite/layout.ts';
import { entry } from './compliance/kit.ts';
import { withDatabase } from './support/database.ts';

it('a log in SQLite frees the memory of entries and chunks after it has written them', () =>
  withDatabase((database) => {
    const { index } = entry(1);
    const entries = () => encodeEntries([entry(1, 1, 1_000)]);
    const chunk = () => new Uint8Array(1_000).fill(7);
    const run = { first: index, last: index, bytes: entries() };
    const bytes = chunk();
    const unchanged = { hardState: undefined, truncateFrom: undefined, addresses: undefined };

    database.run([
      { kind: 'append', run, commit: index, ...unchanged },
      { kind: 'chunk', snapshot: 1, position: 0, bytes },
    ]);

    expect([run.bytes.buffer.byteLength, bytes.buffer.byteLength]).toEqual([0, 0]);
    expect(database.readSome({ kind: 'read', from: index, to: index, maxBytes: 1e6 })).toEqual({
      value: [entries()],
    });
    expect(database.readSome({ kind: 'readChunk', snapshot: 1, position: 0 })).toEqual({ value: [chunk()] });
  }));
