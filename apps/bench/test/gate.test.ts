import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { boundsOf, compare, isPassed } from '../src/gate/compare.ts';
import { differencesOf, readRecords, recordsOf, settingOf, writeRecords } from '../src/gate/records.ts';
import { SELECTION } from '../src/gate/selection.ts';
import { formatCompared } from '../src/gate/table.ts';
import { resultOf } from '../src/result.ts';
import { suites } from '../src/suites/all.ts';

const recorded = { steady: [2, 2.02, 1.98], noisy: [1, 1.5, 1.2] };
const verdictOf = (name: keyof typeof recorded | 'new', ...ratios: number[]) =>
  compare(
    [name],
    recorded,
    ratios.map((ratio) => ({ name, ratio })),
  )[0]?.verdict;

describe('noise', () => {
  it('is at least a tenth, beyond the worst and the best session', () => {
    expect(boundsOf([2, 2.02, 1.98]).low).toBeCloseTo(1.98 / 1.1);
    expect(boundsOf([2, 2.02, 1.98]).high).toBeCloseTo(2.02 * 1.1);
  });

  it('is as wide as the differences between sessions, if those are larger', () => {
    expect(boundsOf([1, 1.5]).low).toBeCloseTo(1 / 1.5);
    expect(boundsOf([1, 1.5]).high).toBeCloseTo(1.5 * 1.5);
  });
});

describe('a ratio', () => {
  it('counts as worse or better only if the difference exceeds the noise', () => {
    expect(verdictOf('steady', 1.81)).toBe('as recorded');
    expect(verdictOf('steady', 1.79)).toBe('worse');
    expect(verdictOf('steady', 2.21)).toBe('as recorded');
    expect(verdictOf('steady', 2.23)).toBe('better');
    expect(verdictOf('noisy', 0.7)).toBe('as recorded');
    expect(verdictOf('noisy', 0.6)).toBe('worse');
  });

  it('counts as the best measured value', () => {
    expect(verdictOf('steady', 1, 2)).toBe('as recorded');
    expect(verdictOf('steady', 1, 1.2)).toBe('worse');
  });

  it('can belong to a new result, or to one without a counterpart here', () => {
    expect(verdictOf('new', 1)).toBe('not recorded');
    expect(verdictOf('steady')).toBe('not measured');
    expect(verdictOf('steady', Number.NaN)).toBe('not measured');
  });
});

describe('the gate', () => {
  const passes = (...measured: { name: string; ratio: number }[]): boolean =>
    isPassed(compare(['steady', 'noisy'], recorded, measured));

  it('passes results that are not worse', () => {
    expect(passes({ name: 'steady', ratio: 2 }, { name: 'noisy', ratio: 9 })).toBe(true);
    expect(passes({ name: 'steady', ratio: 2 })).toBe(true);
  });

  it('fails if one of several results is worse', () => {
    expect(passes({ name: 'steady', ratio: 1 }, { name: 'noisy', ratio: 9 })).toBe(false);
  });

  it('fails if nothing was compared', () => {
    expect(passes()).toBe(false);
    expect(isPassed(compare(['new'], recorded, [{ name: 'new', ratio: 1 }]))).toBe(false);
  });

  it('lists worse results last, with the expected value', () => {
    const compared = compare(['noisy', 'steady'], recorded, [
      { name: 'noisy', ratio: 0.1 },
      { name: 'steady', ratio: 2 },
    ]);
    const lines = formatCompared(compared).split('\n');
    expect(lines.at(-2)).toMatch(/noisy.*1\.00 … 1\.50.*0\.667.*0\.100.*✗ worse/);
    expect(lines.at(-3)).toMatch(/steady.*as recorded/);
  });

  it('selects existing results', () => {
    const known = suites.flatMap(({ results }) => results);
    expect(SELECTION.filter((name) => !known.includes(name))).toEqual([]);
  });
});

describe('the records', () => {
  const setting = settingOf({ nats: undefined, etcd: undefined, redis: undefined });
  const resultsOf = (...ratios: readonly (readonly [string, number])[]) =>
    ratios.map(([name, ratio]) =>
      resultOf({ name, unit: 'x', peerName: 'them' }, [{ ours: ratio, peer: 1 }]),
    );

  it('contain a ratio for each session and each result that all sessions measured', () => {
    const { ratios } = recordsOf(
      [resultsOf(['a', 1], ['b', 1]), resultsOf(['a', 1.23456], ['b', Number.NaN])],
      { recordedOn: '2026-01-01', setting, runs: 5 },
    );
    expect(ratios).toEqual({ a: [1, 1.235] });
  });

  it('are read from the file of the processor, or from the newest one, which must have the format', () => {
    const folder = mkdtempSync(join(tmpdir(), 'mosaik-gate-'));
    try {
      expect(() => readRecords('quiet', folder)).toThrow(/has no records/);
      const record = (cpu: string, recordedOn: string) => {
        const records = recordsOf([resultsOf(['a', 1])], {
          recordedOn,
          setting: { ...setting, cpu },
          runs: 5,
        });
        writeRecords(records, folder);
        return records;
      };
      record('quiet', '2026-01-01');
      const [quiet, noisy] = [record('quiet', '2026-01-02'), record('Noisy(R) @ 2.00GHz', '2026-01-03')];
      const read = ['quiet', noisy.setting.cpu, 'unknown'].map((cpu) => readRecords(cpu, folder));
      expect(read).toEqual([quiet, noisy, noisy]);
      for (const bad of ['{}', '[]', '{"ratios":{"a":[]},"setting":{},"recordedOn":""}', 'null']) {
        writeFileSync(join(folder, 'quiet.json'), bad);
        expect(() => readRecords('quiet', folder)).toThrow(/unknown format/);
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it('report that they come from another machine', () => {
    expect(differencesOf(setting, setting)).toEqual([]);
    expect(differencesOf({ ...setting, cores: 64 }, { ...setting, cores: 2 })).toEqual(['cores: 64, not 2']);
  });
});
