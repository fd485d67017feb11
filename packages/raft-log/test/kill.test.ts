import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { groupId, randomInt, systemRuntime } from '@mosaik/primitives';
import type { Entry, LogIndex } from '@mosaik/raft';
import { createWorld } from '@mosaik/testing';
import { eachSeed, isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { StorageDamagedError } from '../src/errors.ts';
import {
  type LogKillFailpoint,
  MAKE_POINTS,
  OPEN_POINTS,
  OPERATIONS,
  WRITE_POINTS,
} from '../src/sqlite/failpoints.ts';
import { sqlite } from '../src/sqlite/index.ts';
import type { LogStorage } from '../src/storage.ts';
import { chunksAt, entryAt } from './programs/ledger.ts';

const PROGRAM = new URL('./programs/log-writer.ts', import.meta.url).pathname;
const ASIDER = new URL('./programs/log-asider.ts', import.meta.url).pathname;
const ITERATIONS = isLongSimulation ? 20 : 3;

/** Reports of a writer before it was killed. */
interface Report {
  readonly term: number;
  readonly lastEntry: number;
  readonly snapshot: number;
  readonly pruned: number;
  readonly opened: number | undefined;
  readonly truncated: number | undefined;
}

/** Runs a writer until it is killed at a point of a write, or by this process after some lines. */
async function runWriter(
  path: string,
  life: number,
  kill: LogKillFailpoint | { readonly afterLines: number },
): Promise<Report> {
  const point = 'point' in kill ? [kill.point, String(kill.visit)] : [];
  if ('point' in kill && kill.operation !== undefined) point.push(kill.operation);
  const child = spawn(process.execPath, [PROGRAM, path, String(life), ...point], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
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
  const lines = text
    .split('\n')
    .slice(0, -1)
    .map((line) => line.split(' ') as [string, string]);
  const last = (what: string): number | undefined => {
    const found = lines.findLast(([kind]) => kind === what)?.[1];
    return found === undefined ? undefined : Number(found);
  };
  return {
    term: last('term') ?? 0,
    lastEntry: last('entry') ?? 0,
    snapshot: last('snapshot') ?? 0,
    pruned: last('pruned') ?? 0,
    opened: last('opened'),
    truncated: last('truncating'),
  };
}

/** The expected content according to all reports so far. */
class Expected {
  #life = -1;
  #term = 0;
  #snapshot = 0;
  #pruned = 0;
  #last = 0;
  /** The life that wrote each acknowledged entry. */
  readonly #lives = new Map<number, number>();

  /** Adds the reports of a life that found the log up to `foundLast`. */
  record(life: number, report: Report, foundLast: number): void {
    this.#life = life;
    this.#term = Math.max(this.#term, report.term);
    this.#snapshot = Math.max(this.#snapshot, report.snapshot);
    this.#pruned = Math.max(this.#pruned, report.pruned);
    if (report.lastEntry === 0) return;
    for (let index = report.truncated ?? foundLast + 1; index <= report.lastEntry; index++)
      this.#lives.set(index, life);
    this.#last = report.lastEntry;
  }

  async check(log: LogStorage, truncating: number | undefined): Promise<void> {
    const { hardState, last, snapshot, base } = log.recovered;
    expect(hardState.term).toBeGreaterThanOrEqual(this.#term);
    expect(hardState.term).toBeLessThanOrEqual(this.#life + 1);
    expect(hardState.vote).toBe(hardState.term === 0 ? undefined : `voter-${hardState.term - 1}`);
    expect(base.index).toBeGreaterThanOrEqual(this.#pruned);
    expect(snapshot?.index ?? 0).toBeGreaterThanOrEqual(this.#snapshot);
    // An unacknowledged truncation may have happened. It removes entries that were acknowledged before it.
    expect(last.index).toBeGreaterThanOrEqual(Math.min(this.#last, truncating ?? this.#last));
    await this.#checkEntries(log);
    await checkSnapshot(log);
  }

  async #checkEntries(log: LogStorage): Promise<void> {
    const { base, last } = log.recovered;
    let next = base.index + 1;
    while (next <= last.index) {
      const entries = await log.read({ from: next as LogIndex, to: last.index });
      for (const entry of entries) this.#checkEntry(entry, next++);
    }
  }

  #checkEntry(entry: Entry, index: number): void {
    const life = entry.term - 1;
    expect(entry).toEqual(entryAt(index, life));
    expect(life).toBeGreaterThanOrEqual(this.#lives.get(index) ?? 0);
  }
}

async function checkSnapshot(log: LogStorage): Promise<void> {
  await using reader = await log.openSnapshot();
  if (reader === undefined) return;
  expect(await Array.fromAsync(reader.chunks())).toEqual(chunksAt(reader.meta.index));
}

async function killAgainAndAgain(
  kills: readonly (LogKillFailpoint | { readonly afterLines: number })[],
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-kill-'));
  const path = join(folder, 'log.db');
  const expected = new Expected();
  let foundLast = 0;
  let incarnation: string | undefined;
  try {
    for (const [life, kill] of kills.entries()) {
      const report = await runWriter(path, life, kill);
      if (report.opened !== undefined) expect(report.opened).toBe(foundLast);
      expected.record(life, report, foundLast);
      await using log = await sqlite(path).open({ group: groupId('killed'), runtime: systemRuntime });
      if (report.opened !== undefined || life > 0) incarnation ??= log.incarnation;
      if (incarnation !== undefined) expect(log.incarnation).toBe(incarnation);
      await expected.check(log, report.truncated);
      foundLast = log.recovered.last.index;
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe('kill -9 of a process that writes', () => {
  it('at any moment leaves a log with all acknowledged entries', { timeout: 300_000 }, () =>
    eachSeed({ count: 1, long: 10 }, async (seed) => {
      const { runtime } = createWorld({ seed: `kill ${seed}` });
      await killAgainAndAgain(
        Array.from({ length: ITERATIONS }, () => ({ afterLines: 1 + randomInt(runtime, 150) })),
      );
    }),
  );

  it.each(WRITE_POINTS)(
    'when it is %s leaves a log with all acknowledged entries',
    { timeout: 300_000 },
    async (point) => {
      const visits = isLongSimulation ? [1, 2, 3, 5, 7, 11, 19, 30, 44, 61] : [30];
      await killAgainAndAgain(visits.map((visit) => ({ point, visit })));
    },
  );

  // There has to be something to truncate and to replace.
  it.each(OPERATIONS)(
    'in a transaction that will %s leaves a log with all acknowledged entries',
    { timeout: 300_000 },
    async (deed) => {
      const points = isLongSimulation ? WRITE_POINTS : (['written', 'committed'] as const);
      const visits = deed === 'truncate' || !isLongSimulation ? [1] : [1, 2, 7];
      const kills = points.flatMap((point) => visits.map((visit) => ({ point, visit, deed })));
      await killAgainAndAgain([{ afterLines: 70 }, ...kills]);
    },
  );

  it.each(MAKE_POINTS)('that creates a log, right when it is %s, leaves none', { timeout: 60_000 }, (point) =>
    killAgainAndAgain([{ point, visit: 1 }, { afterLines: 20 }]),
  );

  it.each(OPEN_POINTS)(
    'that opens a log, right when it is %s, changes nothing',
    { tags: 'slow', timeout: 60_000 },
    (point) =>
      // The second time there is something to clean up.
      killAgainAndAgain([
        { point, visit: 1 },
        { point: 'written', visit: 3, operation: 'commit' },
        { point, visit: 1 },
        { afterLines: 20 },
      ]),
  );
});

describe('kill -9 of a process that quarantines a log', () => {
  it.each([1, 2, 3])(
    'after %d of its files leaves the log, or room for another one',
    { timeout: 60_000 },
    async (visit) => {
      const folder = mkdtempSync(join(tmpdir(), 'mosaik-kill-'));
      const path = join(folder, 'log.db');
      try {
        await runWriter(path, 0, { afterLines: 60 });
        const before = readdirSync(folder).map((name) => readFileSync(join(folder, name)));
        const child = spawn(process.execPath, [ASIDER, path, String(visit)], { stdio: 'inherit' });
        expect(await new Promise((resolve) => child.on('close', (_code, by) => resolve(by)))).toBe('SIGKILL');
        const open = () => sqlite(path).open({ group: groupId('killed'), runtime: systemRuntime });
        // Its remains never count as a log, and nothing of the log that was set aside is lost.
        if (visit < 3) await expect(open()).rejects.toBeInstanceOf(StorageDamagedError);
        await sqlite(path).quarantine('damaged');
        await using log = await open();
        expect(log.recovered).toMatchObject({ hardState: { term: 0 }, last: { index: 0 } });
        const after = readdirSync(folder).map((name) => readFileSync(join(folder, name)));
        for (const file of before) expect(after.some((kept) => kept.equals(file))).toBe(true);
      } finally {
        rmSync(folder, { recursive: true });
      }
    },
  );
});
