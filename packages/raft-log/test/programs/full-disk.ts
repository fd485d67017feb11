// Fills the disk with a log and a large file, and frees space while an append waits. Start it on a small file system.
import { rmSync, writeFileSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { groupId, systemRuntime } from '@mosaik/primitives';
import { sqlite } from '../../src/sqlite/index.ts';
import { entry, readAll } from '../compliance/kit.ts';

const ENTRY_BYTES = 100_000;

const folder = process.argv[2] ?? '';
const ballast = `${folder}/ballast`;
writeFileSync(ballast, new Uint8Array(4_000_000));
const log = await sqlite(`${folder}/log`).open({ group: groupId('filled'), runtime: systemRuntime });
let index = 0;
let isFull = false;
while (!isFull) {
  index++;
  const appended = log.append({ entries: [entry(index, 1, ENTRY_BYTES)] });
  const reading = readAll(log, index);
  while (log.pendingBytes > 0 && log.fullForMs === undefined) await sleep(1);
  isFull = log.fullForMs !== undefined;
  if (isFull) rmSync(ballast);
  await appended;
  if ((await reading).length !== 1) writeSync(1, `entry ${index} was not read\n`);
}
if (log.fullForMs !== undefined) writeSync(1, 'still full\n');
await log.append({ entries: [entry(index + 1, 1, ENTRY_BYTES)] });
await log.close();
await using again = await sqlite(`${folder}/log`).open({ group: groupId('filled'), runtime: systemRuntime });
const entries = await readAll(again, 1);
writeSync(1, `${entries.length === index + 1 ? 'complete' : `${entries.length} of ${index + 1}`}\n`);

// A log closes before its next attempt to write, which is due after a second.
while (again.fullForMs === undefined) {
  again.append({ entries: [entry(++index + 1, 1, ENTRY_BYTES)] }).catch(() => {});
  while (again.pendingBytes > 0 && again.fullForMs === undefined) await sleep(1);
}
const closingAtMs = performance.now();
await again.close();
if (performance.now() - closingAtMs > 800) writeSync(1, 'closed late\n');
