// Opens the log of a group, and reports its last entry.
import { writeSync } from 'node:fs';
import { type GroupId, type PeerId, systemRuntime } from '@mosaik/primitives';
import { sqlite } from '../../src/sqlite/index.ts';

const [path = '', group, peer] = process.argv.slice(2);
await using log = await sqlite(path).open({
  group: group as GroupId,
  peer: peer as PeerId,
  runtime: systemRuntime,
});
writeSync(1, `last entry ${log.recovered.last.index}\n`);
