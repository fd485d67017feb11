/** A process that writes or opens a large map on disk: `large-map-member.ts FILE`. */
import { setTimeout } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { createCollections, map } from '@mosaik/collections';
import { createGroups } from '@mosaik/groups';
import { sqlite } from '@mosaik/groups/sqlite';
import { reportReady } from '../../child.ts';
import { startMosaikNode } from '../../mosaik-node.ts';
import { takePauses } from '../../pauses.ts';
import type { LargeMapFigures } from './large-map.ts';
import { TEXT } from './text.ts';

const BATCH = 5_000;
const READS = 1_000_000;
/** Number of keys that are read again and again. */
const HOT_KEYS = 10_000;
/** Distance between keys that are read one after the other. A prime number, so that all keys are read. */
const STEP = 7_919;

const [file = ''] = process.argv.slice(2);
const { transport, discovery } = await startMosaikNode({ bootstrap: '', name: 'large map' });
const groups = createGroups({ transport, discovery });
const collections = createCollections({ transport, discovery, groups });
const open = () =>
  collections.open(map<string>('large'), { storage: sqlite(file), consensus: { founders: 1 } });

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

reportReady('', {
  async fill(entries) {
    const large = await open();
    for (let first = 0; first < entries; first += BATCH)
      await large.setAll(Array.from({ length: BATCH }, (_, index) => [keyOf(first + index), TEXT] as const));
  },
  async measure(entries): Promise<LargeMapFigures> {
    const memoryBefore = memoryInUse();
    takePauses();
    const before = cpuSeconds();
    const large = await open();
    const opening = cpuSeconds() - before;
    // Includes the turns that follow the opening.
    await setTimeout(20);
    const pause = takePauses().pauseMs;
    if (large.size !== entries) throw new Error(`the map has ${large.size} of ${entries} entries`);
    const memory = (memoryInUse() - memoryBefore) / large.stats.bytes;
    const plain = new Map(Array.from({ length: entries }, (_, index) => [keyOf(index), { index }] as const));
    /** Returns the number of reads per second if a program reads `count` keys again and again. */
    const read = (map: { get(key: string): unknown }, count: number): number => {
      const keys = Array.from({ length: count }, (_, index) => keyOf((index * STEP) % count));
      const startedAt = cpuSeconds();
      for (let next = 0; next < READS; next++) map.get(keys[next % count] as string);
      return READS / (cpuSeconds() - startedAt);
    };
    // V8 compiles the code during the first reads.
    for (const count of [entries, HOT_KEYS]) for (const map of [large, plain]) read(map, count);
    const figures = {
      open: opening,
      pause,
      memory,
      reads: read(large, entries),
      plainReads: read(plain, entries),
      hotReads: read(large, HOT_KEYS),
      plainHotReads: read(plain, HOT_KEYS),
    };
    // The loops above are pauses of the benchmark. That of the opening is a result of its own.
    takePauses();
    await collections.close();
    return figures;
  },
});

function keyOf(index: number): string {
  return `key ${index}`;
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000_000;
}

function memoryInUse(): number {
  // The second collection waits until the memory of array buffers from the first is free.
  collectGarbage();
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}
