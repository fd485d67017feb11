// Lets more logs wait for a full disk than a thread tries in a second, and then frees space. Start it on a small file system.
import { rmSync, writeFileSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { groupId, systemRuntime } from '@mosaik/primitives';
import { sqlite } from '../../src/sqlite/index.ts';
import { entry } from '../compliance/kit.ts';

const LOGS = 20;

const folder = process.argv[2] ?? '';
const logs = await Promise.all(
  Array.from({ length: LOGS }, (_, number) =>
    sqlite(`${folder}/${number}`, { maxThreads: 1 }).open({
      group: groupId('filled'),
      runtime: systemRuntime,
    }),
  ),
);
try {
  writeFileSync(`${folder}/ballast`, new Uint8Array(20_000_000));
} catch {
  // The disk is full now.
}
const appends = logs.map((log) => log.append({ entries: [entry(1, 1, 200_000)] }));
while (logs.some((log) => log.fullForMs === undefined)) await sleep(1);
rmSync(`${folder}/ballast`);
await Promise.race(appends);
const firstAtMs = performance.now();
await Promise.all(appends);
writeSync(1, performance.now() - firstAtMs < 2_000 ? 'together\n' : 'in several rounds\n');
await Promise.all(logs.map((log) => log.close()));
