/** A node with quiet streams whose file also has busy logs. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { createStore, type RetainOptions } from '@mosaik/store';
import { sqlite } from '@mosaik/store/sqlite';
import { createStreams, stream } from '@mosaik/streams';
import { reportReady } from '../../child.ts';
import { startMosaikNode } from '../../mosaik-node.ts';

const MB = 1_000_000;
const MEASURED_MS = 3_000;
/** Number of quiet streams. Each sends one datum after the other. */
const QUIET_STREAMS = 30;

const folder = mkdtempSync(join(tmpdir(), 'mosaik-bench-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
const storage = sqlite(join(folder, 'logs.db'));
const { address, transport, discovery } = await startMosaikNode({ bootstrap: '' });
const streams = createStreams({ transport, discovery });
const store = createStore({ transport, discovery, streams });

async function open(name: string, retention: RetainOptions['retention']) {
  const definition = stream<string>(name);
  const retained = await store.retain(definition, { storage, retention });
  return { retained, producer: streams.producer(definition) };
}

/** Sends to quiet streams for a while, and returns the longest time of a send in ms. */
async function longestSendMs(begin: () => unknown): Promise<number> {
  const names = Array.from({ length: QUIET_STREAMS }, (_, index) => `quiet ${index}`);
  const quiet = await Promise.all(names.map((name) => open(name, undefined)));
  await begin();
  const endMs = performance.now() + MEASURED_MS;
  let longestMs = 0;
  const loop = async ({ producer }: (typeof quiet)[number]): Promise<void> => {
    for (let startMs = performance.now(); startMs < endMs; startMs = performance.now()) {
      await producer.send('quiet');
      longestMs = Math.max(longestMs, performance.now() - startMs);
    }
  };
  await Promise.all(quiet.map(loop));
  return longestMs;
}

reportReady(address, {
  /** Returns the longest send in ms while `count` streams send arrays of 8 MB without a pause. */
  async backlogs(count = 0) {
    const data = Array<string>(8_000).fill('x'.repeat(1_000));
    let isRunning = true;
    const flood = async (_: unknown, index: number): Promise<void> => {
      const { producer } = await open(`busy ${index}`, { maxBytes: 20 * MB });
      while (isRunning) await producer.sendMany(data);
    };
    let floods: Promise<void>[] = [];
    const longestMs = await longestSendMs(() => {
      floods = Array.from({ length: count }, flood);
    });
    isRunning = false;
    await Promise.all(floods);
    return longestMs;
  },
  /** Returns the longest send in ms while `count` datums of 1 MB are removed. */
  async removal(count = 0) {
    const { retained, producer } = await open('large', { maxBytes: 2 * count * MB });
    for (let sent = 0; sent < count; sent++) await producer.send('x'.repeat(MB));
    await producer.close();
    await retained.close();
    return await longestSendMs(() => open('large', { maxBytes: MB }));
  },
});
