import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Growth } from '../../growth.ts';
import { type Result, type ResultName, resultOf } from '../../result.ts';
import type { Suite } from '../../suite.ts';
import { compareCatalogs } from './comparison.ts';
import type { Established } from './established.ts';
import { type Credential, measureMemoryPerPeer } from './memory.ts';
import { type Measured, measureNetwork } from './network.ts';

/** Sizes of networks whose nodes join one after the other. */
const joinedSizes = [10, 100, 1_000] as const;
/** Sizes of networks that exist already. The nodes share the memory of their catalogs, so there can be more of them. */
const establishedSizes = [10, 100, 1_000, 10_000] as const;

const ENTRIES = 1_000;
const DIFFERENCES = 10;
/** Seed of the simulator. Everything except real time is derived from it, so a second run has the same results. */
const SEED = 1;
/** Maximum heap for a simulated network. */
const HEAP_MIB = 6_000;
/** Size of the young generation. Timers and promises of thousands of nodes would outlive a smaller one, and be copied. */
const YOUNG_MIB = 384;

/** A result for each size: last part of the name, unit, title of the column, and how to compute it. */
type Measure<T> = readonly [string, string, string, (measured: T) => number];

/** The results of networks whose nodes join one after the other. */
const measures: readonly Measure<Measured>[] = [
  ['join', 'virtual ms', 'equal after, virtual ms', ({ joinMs }) => joinMs],
  ['join-messages', 'a node', 'messages a node', ({ joining }) => joining.messages],
  ['join-bytes', 'bytes a node', 'bytes a node', ({ joining }) => joining.bytes],
  ['join-pause', 'ms', 'pause, ms', ({ pauseMs }) => pauseMs],
  ['join-cpu', 's', 'CPU, s', ({ cpuSeconds }) => cpuSeconds],
  ['join-real', 's', 'real, s', ({ realSeconds }) => realSeconds],
];

/** The same for networks that exist already. */
const establishedMeasures: readonly Measure<Established>[] = [
  ['messages', '/s a node', 'idle messages/s', ({ messages }) => messages],
  ['bytes', 'bytes/s a node', 'idle bytes/s', ({ bytes }) => bytes],
  ['idle-cpu', '% of a core a node', 'idle CPU, %', ({ cpuPercent }) => cpuPercent],
  ['newcomer', 'virtual ms', 'a node joins, virtual ms', ({ joinMs }) => joinMs],
  ['newcomer-bytes', 'bytes', 'it receives, bytes', ({ joinBytes }) => joinBytes],
  ['catalog-bytes', 'bytes', 'the catalog has, bytes', ({ catalogBytes }) => catalogBytes],
  ['newcomer-pause', 'ms', 'pause, ms', ({ pauseMs }) => pauseMs],
  ['crash', 'virtual ms', 'a crash is noticed, virtual ms', ({ crashMs }) => crashMs],
  ['simulation-real', 's', 'real, s', ({ realSeconds }) => realSeconds],
  ['simulation-memory', 'MiB', 'memory, MiB', ({ peakMib }) => peakMib],
];

const growth: readonly Growth[] = [
  {
    title: 'discovery: simulated nodes join with one random address each, until all catalogs are equal',
    sizes: joinedSizes,
    columns: columnsOf(measures),
  },
  {
    title: 'discovery: simulated networks that exist already',
    sizes: establishedSizes,
    columns: columnsOf(establishedMeasures),
  },
];

const syncBytes: ResultName = {
  name: 'discovery/sync-bytes',
  unit: `bytes, ${DIFFERENCES} of ${ENTRIES} differ`,
  peerName: 'the whole catalog',
  isTime: true,
};

const credentials: readonly Credential[] = ['none', 'pass', 'ticket'];
const peerMemory = (credential: Credential): ResultName => ({
  name: `discovery/peer-memory${credential === 'none' ? '' : `-${credential}`}`,
  unit: 'bytes for each known peer',
  peerName: 'the limit',
  isTime: true,
});
const PEER_MEMORY_MAX_BYTES = 2_048;

export const discoverySuite: Suite = {
  name: 'discovery',
  about: 'simulated nodes join with one random address each: time until all catalogs are equal, and its cost',
  results: [
    ...joinedSizes.flatMap((nodes) => namesOf(measures, nodes)),
    ...establishedSizes.flatMap((nodes) => namesOf(establishedMeasures, nodes)),
    syncBytes.name,
    ...credentials.map((credential) => peerMemory(credential).name),
  ],
  extras: namesOf(establishedMeasures, 10_000),
  growth,
  async run(context) {
    await context.measure([syncBytes.name], async () => {
      const { bytes, wholeBytes } = await compareCatalogs(ENTRIES, DIFFERENCES);
      return [resultOf(syncBytes, [{ ours: bytes, peer: wholeBytes }])];
    });
    for (const credential of credentials)
      await context.measure([peerMemory(credential).name], async () => {
        const ours = await measureMemoryPerPeer(ENTRIES, credential);
        return [resultOf(peerMemory(credential), [{ ours, peer: PEER_MEMORY_MAX_BYTES }])];
      });
    // These are first, because their threads release all memory when they end.
    for (const nodes of establishedSizes)
      await context.measure(namesOf(establishedMeasures, nodes), async () => {
        context.progress(`discovery: a network of ${nodes} nodes`);
        return resultsOf(establishedMeasures, nodes, await runEstablished(nodes, SEED));
      });
    for (const nodes of joinedSizes)
      await context.measure(namesOf(measures, nodes), async () => {
        context.progress(`discovery: ${nodes} nodes join`);
        return resultsOf(measures, nodes, await measureNetwork(nodes, SEED));
      });
  },
};

/** Measures in a thread, because the heap of the main thread is too small for the largest network. */
async function runEstablished(nodes: number, seed: number): Promise<Established> {
  const worker = new Worker(new URL('./established-worker.ts', import.meta.url), {
    workerData: { nodes, seed },
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB, maxYoungGenerationSizeMb: YOUNG_MIB },
  });
  const [[measured]] = await Promise.all([once(worker, 'message'), once(worker, 'exit')]);
  return measured as Established;
}

function nameOf(what: string, nodes: number): string {
  return `discovery/${what}-${nodes}`;
}

function namesOf<T>(measured: readonly Measure<T>[], nodes: number): string[] {
  return measured.map(([what]) => nameOf(what, nodes));
}

function columnsOf<T>(measured: readonly Measure<T>[]): Growth['columns'] {
  return measured.map(([what, , title]) => ({ title, nameOf: (nodes) => nameOf(what, nodes) }));
}

/** Discovery has no peer to compare with, as other systems do not offer the same functions. */
function resultsOf<T>(all: readonly Measure<T>[], nodes: number, measured: T): Result[] {
  return all.map(([what, unit, , read]) =>
    resultOf({ name: nameOf(what, nodes), unit, peerName: '–' }, [{ ours: read(measured), peer: undefined }]),
  );
}
