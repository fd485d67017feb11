import { createScope, type Runtime, type Scope, systemRuntime, yieldNow } from '@mosaik/primitives';
import { afterEach, describe, expect, it } from 'vitest';
import { Announcer } from '../../src/announce/announcer.ts';
import { compareVersions, type SignedEntry } from '../../src/entry/peer-entry.ts';
import { entryOf, peerId, signerOf } from '../support/entries.ts';

const SELF = peerId('self');

class Stage {
  readonly published: SignedEntry[] = [];
  readonly errors: Error[] = [];
  readonly announcer: Announcer;
  readonly scope: Scope;
  wallMs: number;
  nowMs = 0;
  /** Timers that were set and not cancelled, in the order in which they were set. */
  readonly timers: { readonly delayMs: number; readonly fire: () => void }[] = [];
  publishing: Promise<void> = Promise.resolve();
  signing: Promise<void> = Promise.resolve();
  tags: string[] = [];

  constructor(wallMs = 1_800_000_000_000) {
    this.wallMs = wallMs;
    const runtime: Runtime = {
      ...systemRuntime,
      wallNow: () => this.wallMs,
      now: () => this.nowMs,
      setTimer: (delayMs, fire) => {
        const timer = { delayMs, fire };
        this.timers.push(timer);
        return { cancel: () => void this.timers.splice(this.timers.indexOf(timer), 1) };
      },
    };
    this.scope = createScope({ runtime, name: 'test', onError: (error) => void this.errors.push(error) });
    this.announcer = new Announcer({
      verificationsPerSecond: 200,
      hint: () => {},
      scope: this.scope,
      sign: async (data) => {
        await this.signing;
        return signerOf(SELF)(data);
      },
      build: (version, isDeparted) => {
        const names = Object.fromEntries(this.tags.entries());
        return entryOf(SELF, version, { names, isDeparted });
      },
      publish: async (signed) => {
        this.published.push(signed);
        await this.publishing;
      },
    });
  }

  get names(): string[][] {
    return this.published.map(({ entry }) => Object.values(entry.names));
  }
}

/** A turn of the event loop, and the work that follows from it. */
function turn(): Promise<void> {
  return new Promise((resolve) => systemRuntime.setTimer(1, resolve));
}

let stage = new Stage();
afterEach(async () => {
  expect(stage.errors).toEqual([]);
  await stage.scope.close();
  stage = new Stage();
});

describe('an announcement', () => {
  it('of a large entry is not repeated at once, however often the entry changes', async () => {
    stage.tags = Array.from({ length: 100 }, () => 'x'.repeat(128));
    await stage.announcer.begin();
    for (let change = 0; change < 10; change++) {
      stage.announcer.announce();
      await turn();
    }
    expect(stage.published).toHaveLength(1);
    const [later] = stage.timers.filter(({ delayMs }) => delayMs < 1_000);
    stage.nowMs = 1_000;
    later?.fire();
    await turn();
    await turn();
    expect(stage.published).toHaveLength(2);
  });

  it.each([
    { changes: 10, turnMs: 1, wanted: 10 },
    { changes: 30, turnMs: 20, wanted: 6 },
    { changes: 30, turnMs: 0, wanted: 17 },
  ])(
    'of a large entry that changes twice in each of $changes turns of $turnMs ms contains the first $wanted turns',
    async ({ changes, turnMs, wanted }) => {
      stage.tags = Array.from({ length: 100 }, () => 'x'.repeat(128));
      await stage.announcer.begin();
      stage.nowMs = 1_000;
      for (let change = 0; change < changes; change++) {
        stage.tags.push('new');
        stage.announcer.announce();
        stage.announcer.announce();
        await yieldNow(systemRuntime);
        stage.nowMs += turnMs;
      }
      await yieldNow(systemRuntime);
      await yieldNow(systemRuntime);
      expect(stage.names[1]).toHaveLength(100 + wanted);
    },
  );

  it('of a large entry follows each change until they have taken 4 MiB, and then at 64 kB/s', async () => {
    stage.tags = Array.from({ length: 200 }, () => 'x'.repeat(128));
    await stage.announcer.begin();
    const bytesOf100Changes = async (): Promise<number> => {
      stage.published.length = 0;
      for (let change = 0; change < 100; change++) {
        stage.nowMs += 50;
        stage.announcer.announce();
        await yieldNow(systemRuntime);
      }
      return stage.published.reduce((sum, { bytes }) => sum + bytes.length, 0);
    };
    expect(await bytesOf100Changes()).toBeGreaterThan(2_500_000);
    await bytesOf100Changes();
    expect(await bytesOf100Changes()).toBeLessThan(5.5 * 64_000);
  });

  it('of a large entry waits longer within a burst if other nodes have changed since the last one', async () => {
    stage.tags = Array.from({ length: 200 }, () => 'x'.repeat(128));
    await stage.announcer.begin();
    const waitAfter = async (otherChanges: number): Promise<number> => {
      stage.nowMs += 10_000;
      for (const timer of stage.timers.splice(0)) timer.fire();
      await yieldNow(systemRuntime);
      stage.nowMs += 10_000;
      for (let change = 0; change < otherChanges; change++)
        stage.announcer.otherChanged(stage.announcer.current);
      stage.announcer.announce();
      await yieldNow(systemRuntime);
      stage.announcer.announce();
      return stage.timers[0]?.delayMs ?? 0;
    };
    const { length } = stage.announcer.current.bytes;
    expect(await waitAfter(0)).toBeCloseTo(length / 1_024);
    expect(await waitAfter(20)).toBeCloseTo(length / 64);
  });

  it('is made less often than neighbours verify entries, and the last change is not lost', async () => {
    await stage.announcer.begin();
    for (let change = 1; change <= 1_000; change++) {
      stage.nowMs += 1;
      stage.tags = [`load ${change}`];
      stage.announcer.announce();
      await yieldNow(systemRuntime);
    }
    expect(stage.published.length).toBeGreaterThan(400);
    expect(stage.published.length).toBeLessThan(450);
    stage.nowMs += 25;
    for (const { fire } of stage.timers.splice(0)) fire();
    await turn();
    expect(stage.names.at(-1)).toEqual(['load 1000']);
  });

  it('is made at the start, with the start time', async () => {
    stage.wallMs += 0.75;
    await stage.announcer.begin();
    expect(stage.published.map(({ entry }) => entry.version)).toEqual([
      { start: 1_800_000_000_000, update: 1_800_000_000_000 },
    ]);
    expect(stage.announcer.current).toBe(stage.published[0]);
  });

  it('waits for the first one if its change comes earlier', async () => {
    let sign = (): void => {};
    stage.signing = new Promise((resolve) => {
      sign = resolve;
    });
    const beginning = stage.announcer.begin();
    stage.tags.push('early');
    stage.announcer.announce();
    await turn();
    sign();
    await beginning;
    await turn();
    expect(stage.names).toEqual([[], ['early']]);
  });

  it('contains all changes of one turn', async () => {
    await stage.announcer.begin();
    for (let index = 0; index < 100; index++) {
      stage.tags.push(`tag ${index}`);
      stage.announcer.announce();
    }
    await turn();
    expect(stage.names.map(({ length }) => length)).toEqual([0, 100]);
  });

  it('is followed by exactly one other if something changes while it is made', async () => {
    await stage.announcer.begin();
    let finish = (): void => {};
    stage.publishing = new Promise((resolve) => {
      finish = resolve;
    });
    stage.announcer.announce();
    await turn();
    for (const text of ['a', 'b', 'c']) {
      stage.tags.push(text);
      stage.announcer.announce();
      await turn();
    }
    finish();
    await turn();
    expect(stage.names).toEqual([[], [], ['a', 'b', 'c']]);
  });

  it('is not repeated while nothing changes', async () => {
    await stage.announcer.begin();
    expect(stage.timers).toEqual([]);
  });
});

describe('versions', () => {
  it('grow with the monotonic clock, and not with steps of the wall clock', async () => {
    await stage.announcer.begin();
    for (const step of [0, 0, -3_600_000, 1, 0.4, 0.4, 7_200_000, -1]) {
      stage.wallMs += step;
      stage.nowMs += 0.5;
      stage.announcer.announce();
      await turn();
    }
    const versions = stage.published.map(({ entry }) => entry.version);
    expect(versions).toHaveLength(9);
    for (const [index, version] of versions.entries()) {
      expect(Number.isInteger(version.update)).toBe(true);
      expect(version.start).toBe(1_800_000_000_000);
      const before = versions[index - 1];
      if (before !== undefined) expect(compareVersions(version, before)).toBeGreaterThan(0);
      expect(version.update).toBeLessThan(version.start + 10);
    }
  });

  it('begin at 0 when the wall clock is before 1970', async () => {
    stage = new Stage(-5);
    await stage.announcer.begin();
    expect(stage.announcer.current.entry.version).toEqual({ start: 0, update: 0 });
  });

  it('are higher than those of an earlier process with the same key', async () => {
    await stage.announcer.begin();
    const left = { start: 4_200_000_000_000, update: 4_200_000_000_500 };
    stage.announcer.exceed(left);
    await turn();
    const raised = { start: left.update + 1, update: left.update + 1 };
    expect(stage.announcer.current.entry.version).toEqual(raised);
    stage.nowMs += 100;
    expect(stage.announcer.nowMs).toBe(raised.update + 100);
    stage.announcer.exceed(left);
    await turn();
    expect(stage.published).toHaveLength(2);
  });
});

describe('a departure', () => {
  it('is the last message, whatever changes meanwhile', async () => {
    await stage.announcer.begin();
    let finish = (): void => {};
    stage.publishing = new Promise((resolve) => {
      finish = resolve;
    });
    stage.announcer.announce();
    const departing = stage.announcer.depart();
    stage.announcer.announce();
    await turn();
    stage.announcer.announce();
    finish();
    await departing;
    stage.announcer.announce();
    await turn();
    expect(stage.published.at(-1)?.entry.isDeparted).toBe(true);
    expect(stage.published.filter(({ entry }) => entry.isDeparted)).toHaveLength(1);
    const versions = stage.published.map(({ entry }) => entry.version);
    expect(versions.toSorted(compareVersions)).toEqual(versions);
  });

  it('is not overtaken by a change that is announced while it is signed', async () => {
    await stage.announcer.begin();
    let sign = (): void => {};
    stage.signing = new Promise((resolve) => {
      sign = resolve;
    });
    const departing = stage.announcer.depart();
    await turn();
    stage.announcer.announce();
    await turn();
    sign();
    await departing;
    await turn();
    expect(stage.published.map(({ entry }) => entry.isDeparted)).toEqual([false, true]);
  });
});
