import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describePeers, type Peers } from '../peers/peers.ts';
import type { Result } from '../result.ts';

/** Machine and versions with which the ratios were measured. */
export interface Setting {
  readonly cpu: string;
  readonly cores: number;
  readonly node: string;
  readonly peers: string;
}

/** Content of a committed file with the recorded ratios of one processor. */
export interface Records {
  /** Explains the file to its readers. */
  readonly about: string;
  readonly recordedOn: string;
  readonly setting: Setting;
  /** Number of runs in each session. */
  readonly runs: number;
  /** The ratios of all sessions, by result. */
  readonly ratios: Readonly<Record<string, readonly number[]>>;
}

const FOLDER = fileURLToPath(new URL('../../recorded', import.meta.url));

const ABOUT =
  'Ratios of mosaik to the other system, one for each session. The performance gate (npm run check -- --perf) compares with them. Written by npm run bench -- --record.';

export function settingOf(peers: Peers): Setting {
  const cpu = cpus()[0]?.model ?? 'unknown';
  return { cpu, cores: availableParallelism(), node: process.version, peers: describePeers(peers) };
}

/** Collects the ratios of several sessions. A result that is missing in a session is left out. */
export function recordsOf(
  sessions: readonly (readonly Result[])[],
  about: Pick<Records, 'recordedOn' | 'setting' | 'runs'>,
): Records {
  const ratios: Record<string, number[]> = {};
  for (const { name } of sessions[0] ?? []) {
    const taken = sessions.flatMap((results) => results.filter((result) => result.name === name));
    const figures = taken.map(({ ratio }) => Number(ratio.toPrecision(4)));
    if (figures.length === sessions.length && figures.every(Number.isFinite)) ratios[name] = figures;
  }
  return { about: ABOUT, ...about, ratios };
}

/** Replaces the records of the same processor. Those of a noisy machine would otherwise loosen the limits of a quiet one. */
export function writeRecords(records: Records, folder: string = FOLDER): void {
  const name = records.setting.cpu
    .toLowerCase()
    .match(/[a-z\d]+/g)
    ?.join('-');
  writeFileSync(join(folder, `${name}.json`), `${JSON.stringify(records, null, 2)}\n`);
}

/**
 * Returns the records of a processor, or the newest ones if it has none.
 *
 * @throws {Error} when no records exist, or a file has another format.
 */
export function readRecords(cpu: string, folder: string = FOLDER): Records {
  const all = readdirSync(folder).map((name) => readFile(join(folder, name)));
  const newest = all.toSorted((a, b) => a.recordedOn.localeCompare(b.recordedOn)).at(-1);
  if (newest === undefined)
    throw new Error(`${folder} has no records; create them with npm run bench -- --record`);
  return all.find(({ setting }) => setting.cpu === cpu) ?? newest;
}

function readFile(file: string): Records {
  const parsed: unknown = JSON.parse(readFileSync(file, 'utf8'));
  if (!isRecords(parsed))
    throw new Error(`${file} has an unknown format; replace it with npm run bench -- --record`);
  return parsed;
}

function isRecords(value: unknown): value is Records {
  if (typeof value !== 'object' || value === null) return false;
  const { ratios, setting, recordedOn } = value as Partial<Records>;
  if (typeof ratios !== 'object' || typeof setting !== 'object' || typeof recordedOn !== 'string')
    return false;
  return Object.values(ratios).every((figures) => figures.length > 0 && figures.every(Number.isFinite));
}

/** Returns the differences between the current setting and the recorded one. */
export function differencesOf(now: Setting, recorded: Setting): string[] {
  const keys = Object.keys(recorded) as (keyof Setting)[];
  return keys
    .filter((key) => now[key] !== recorded[key])
    .map((key) => `${key}: ${now[key]}, not ${recorded[key]}`);
}
