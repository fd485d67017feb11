import { spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { POINTS, type StoreFailpoint } from '../../src/sqlite/failpoints.ts';
import { createPlace } from './place.ts';
import { findDifference, MIRRORED, newLog, PRODUCER, STREAM, snapshotAt, VIEW } from './programs/ledger.ts';

const PROGRAM = new URL('./programs/writer.ts', import.meta.url).pathname;
const ITERATIONS = isLongSimulation ? 200 : 3;

type Kill = { readonly point: StoreFailpoint; readonly visit: number } | { readonly afterLines: number };

/** Runs a writer until it is killed at a point of a write, or by this process after some lines. Returns its reports. */
async function runWriter(path: string, kill: Kill): Promise<readonly string[]> {
  const point = 'point' in kill ? [kill.point, String(kill.visit)] : [];
  const child = spawn(process.execPath, [PROGRAM, path, ...point], { stdio: ['ignore', 'pipe', 'pipe'] });
  let text = '';
  let errors = '';
  child.stderr.on('data', (data: Buffer) => {
    errors += data;
  });
  child.stdout.on('data', (data: Buffer) => {
    text += data;
    if ('afterLines' in kill && text.split('\n').length > kill.afterLines) child.kill('SIGKILL');
  });
  const signal = await new Promise((resolve) => child.on('close', (_code, by) => resolve(by)));
  expect([errors, signal]).toEqual(['', 'SIGKILL']);
  return text.split('\n').slice(0, -1);
}

/** The last reported number of an operation. */
function lastOf(lines: readonly string[], what: string): number | undefined {
  const line = lines.findLast((candidate) => candidate.startsWith(`${what} `));
  return line === undefined ? undefined : Number(line.split(' ')[1]);
}

async function killAgainAndAgain(kills: readonly Kill[]): Promise<void> {
  await using place = createPlace();
  const printed: string[] = [];
  let found = 0;
  let foundSnapshot: number | undefined;
  for (const kill of kills) {
    const lines = await runWriter(place.path, kill);
    const opened = lastOf(lines, 'opened');
    if (opened !== undefined) expect(opened).toBe(found);
    printed.push(...lines);
    const store = place.open();
    const own = await store.openOwn(STREAM, PRODUCER, newLog);
    expect(own.identity.log).toBe(newLog());
    expect(own.extent.next).toBeGreaterThanOrEqual(lastOf(printed, 'own') ?? 0);
    expect(own.extent.first).toBeGreaterThanOrEqual(lastOf(printed, 'trimmed') ?? 0);
    expect(own.extent.first).toBeLessThanOrEqual(lastOf(printed, 'trimming') ?? 0);
    expect(await findDifference(own)).toBeUndefined();
    const mirror = await store.openMirror(MIRRORED);
    expect(mirror.extent.next).toBeGreaterThanOrEqual(lastOf(printed, 'mirror') ?? 0);
    expect(await findDifference(mirror, 1)).toBeUndefined();
    const snapshot = await store.loadSnapshot(VIEW);
    // The previous process may have saved a snapshot that it could not report.
    const saved = lastOf(lines, 'saved') ?? foundSnapshot;
    expect([saved, lastOf(lines, 'saving') ?? saved]).toContain(snapshot?.[0]);
    foundSnapshot = snapshot?.[0];
    if (snapshot !== undefined) expect(Buffer.compare(snapshot, snapshotAt(snapshot[0] ?? 0))).toBe(0);
    found = own.extent.next;
    await store.close();
  }
}

describe('kill -9 of a process that writes', () => {
  it('at any moment leaves logs with all acknowledged data, without gaps', {
    timeout: 600_000,
  }, async () => {
    await killAgainAndAgain(
      Array.from({ length: ITERATIONS }, () => ({ afterLines: 1 + Math.floor(Math.random() * 120) })),
    );
  });

  it('leaves a write-ahead log that is copied when the store is opened', async () => {
    await using place = createPlace();
    await runWriter(place.path, { afterLines: 100 });
    const { size } = statSync(`${place.path}-wal`);
    await place.open().loadSnapshot(VIEW);
    expect(statSync(`${place.path}-wal`).size).toBeLessThan(size);
  });

  it.each(POINTS)(
    'right when it is %s leaves them as well',
    { tags: 'slow', timeout: 300_000 },
    async (point) => {
      const visits = { created: [1, 1], checkpointed: [1, 2, 5], swept: [1, 3, 10] };
      const every = point in visits ? visits[point as keyof typeof visits] : [1, 2, 7, 30];
      const all = isLongSimulation ? every : every.slice(-1);
      await killAgainAndAgain(all.map((visit) => ({ point, visit })));
    },
  );
});
