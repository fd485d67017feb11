import { systemRuntime } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { LogMemory } from '../../src/member/incarnation/log-memory.ts';

const MIB = 1024 ** 2;

/** Creates the logs of a new process. */
function createLogs(count: number, stateBytes = 0) {
  const runtime = { ...systemRuntime };
  return Array.from({ length: count }, () => {
    const memory = new LogMemory(runtime, () => {});
    let last = { index: 0, appliedBytes: 0 };
    const apply = (entries: number, entryBytes: number): void => {
      for (let entry = 0; entry < entries; entry++) {
        last = { index: last.index + 1, appliedBytes: last.appliedBytes + entryBytes };
        memory.applied(last, stateBytes);
      }
    };
    return { memory, apply };
  });
}

const unneededOf = (logs: ReturnType<typeof createLogs>): number[] =>
  logs.map(({ memory }) => memory.unneeded);

describe('the logs in memory of a process', () => {
  it('do not shrink if there are only three', () => {
    const logs = createLogs(3);
    for (const { apply } of logs) apply(100, MIB);
    expect(unneededOf(logs)).toEqual([0, 0, 0]);
  });

  it('do not shrink below twice the size of their states', () => {
    const logs = createLogs(10, 16 * MIB);
    for (const { apply } of logs) apply(32, MIB);
    expect(Math.max(...unneededOf(logs))).toBe(0);
  });

  it('shrink to a quarter of their size, not of their entries', () => {
    const logs = createLogs(4);
    logs[0]?.apply(1_000, 1);
    logs[0]?.apply(28, MIB);
    for (const { apply } of logs.slice(1)) apply(23, MIB);
    expect(unneededOf(logs)).toEqual([1_021, 0, 0, 0]);
  });

  it('do not count entries that were removed, nor closed logs', () => {
    const logs = createLogs(5);
    for (const { apply } of logs.slice(0, 2)) apply(30, MIB);
    logs[0]?.memory.pruned(30);
    logs[1]?.memory.close();
    for (const { apply } of logs.slice(2)) apply(30, MIB);
    expect(Math.max(...unneededOf(logs))).toBe(0);
  });
});
