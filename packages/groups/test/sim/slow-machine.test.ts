/** @module-tag slow */

import { cborCodec, inTurns, type MosaikError, TurnBudget, yieldNow } from '@mosaik/primitives';
import { machine, register } from '@mosaik/state-machine';
import { countPerTurn, type World, workPerTurn } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { createGroups } from '../../src/groups.ts';
import { inWorld, startBase } from '../support/world.ts';
import { isFormed, leaderOf, startNode } from './cluster.ts';

const ones = new Array<number>(500).fill(1);

/** Starts the only member of a group whose commands and queries take 1 ms each. */
async function startSlowGroup(world: World, { isDecodingSlow = false } = {}) {
  const host = world.host('member');
  const work = workPerTurn(host.runtime, 1);
  const progress = { commands: 0, queries: 0 };
  const numbers = cborCodec<number>();
  const decode = (bytes: Uint8Array): number => {
    if (isDecodingSlow) work.count();
    return numbers.decode(bytes);
  };
  const sum = machine({
    signature: 'sum',
    initial: () => ({ sum: 0 }),
    codecs: { command: { ...numbers, decode } },
    apply(state, addend: number) {
      work.count();
      progress.commands++;
      state.sum += addend;
      return state.sum;
    },
    query(state, _: null) {
      work.count();
      progress.queries++;
      return state.sum;
    },
  });
  const consensus = { founders: 1, guardDeterminism: false, maxPendingCommands: ones.length };
  const groups = createGroups(await startBase(host, []));
  const group = await groups.join({ key: 'slow', machine: sum, consensus, waitUntilCaughtUp: true });
  const untilBegun = async (kind: keyof typeof progress): Promise<void> => {
    while (progress[kind] === 0) await yieldNow(host.runtime);
    expect(progress[kind]).toBeLessThan(ones.length);
  };
  return { group, groups, runtime: host.runtime, work, progress, untilBegun };
}

describe('an entry with many slow commands', () => {
  it('is applied over several turns of the event loop, and no query sees a part of it', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, work, untilBegun } = await startSlowGroup(world);
      const executing = group.executeMany(ones);
      await untilBegun('commands');
      const answer = await group.query(null, 'weak');
      const executed = await executing;
      expect(answer).toEqual({ result: 500, at: executed[0]?.index });
      expect(executed.map(({ result }) => result)).toEqual(ones.map((_, index) => index + 1));
      expect(work.max).toBeLessThan(30);
    }));

  it('is followed by the next one only after all queries that have waited for it', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, untilBegun } = await startSlowGroup(world);
      const executing = group.executeMany(ones).then(() => group.executeMany(ones));
      await untilBegun('commands');
      const answers = await Promise.all(ones.map(() => group.query(null, 'weak')));
      expect(new Set(answers.map(({ result }) => result))).toEqual(new Set([500]));
      await executing;
    }));

  it('does not keep a query waiting after the group is closed', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, untilBegun } = await startSlowGroup(world);
      const executing = group.executeMany(ones);
      await untilBegun('commands');
      const [answer] = await Promise.allSettled([
        group.query(null, 'weak'),
        executing,
        group.close({ signal: AbortSignal.abort() }),
      ]);
      expect(answer).toMatchObject({ reason: { code: 'ERR_GROUP_CLOSED' } });
    }));
});

describe('slow strong queries that are confirmed together', () => {
  it('are answered over several turns of the event loop', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, work } = await startSlowGroup(world);
      await Promise.all(ones.map(() => group.query(null, 'strong')));
      expect(work.max).toBeLessThan(30);
    }));

  it('count as pending until their answers, and can be aborted', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, untilBegun, progress } = await startSlowGroup(world);
      const abort = new AbortController();
      const ask = () =>
        Promise.allSettled(ones.map(() => group.query(null, 'strong', { signal: abort.signal })));
      const first = ask();
      await untilBegun('queries');
      const second = ask();
      abort.abort();
      expect((await first).at(-1)).toMatchObject({ reason: { code: 'ERR_ABORTED' } });
      expect((await second).at(-1)).toMatchObject({ reason: { code: 'ERR_GROUP_OVERLOADED' } });
      expect(progress.queries).toBeLessThan(30);
    }));
});

it('the commands of an entry are decoded over several turns of the event loop if that is slow', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, work } = await startSlowGroup(world, { isDecodingSlow: true });
    await group.executeMany(ones);
    expect(work.max).toBeLessThan(30);
  }));

it('a loop of slow weak queries lets other events run', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, work } = await startSlowGroup(world);
    for (const _ of ones) await group.query(null, 'weak');
    expect(work.max).toBeLessThan(30);
  }));

it('concurrent loops of slow weak queries let other events run', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group, work, runtime } = await startSlowGroup(world);
    const loop = async (): Promise<void> => {
      for (const _ of ones.slice(0, 10)) await group.query(null, 'weak');
    };
    // The loops begin in different turns, because the first query of each runs at once.
    await inTurns(runtime, ones, loop, { perTurn: 8 });
    expect(work.max).toBeLessThan(30);
  }));

it('slow weak queries that precede the closing of their group are answered', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group } = await startSlowGroup(world);
    const [answers] = await Promise.all([
      Promise.all(ones.map(() => group.query(null, 'weak'))),
      group.close(),
    ]);
    expect(answers).toHaveLength(ones.length);
  }));

it('aborted strong queries make room for new ones at once', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { group } = await startSlowGroup(world);
    const abort = new AbortController();
    const aborted = Promise.allSettled(ones.map(() => group.query(null, 'strong', { signal: abort.signal })));
    abort.abort();
    expect(await group.query(null, 'strong')).toMatchObject({ result: 0 });
    expect(await aborted).toMatchObject(ones.map(() => ({ status: 'rejected' })));
  }));

describe('a backlog of slow strong queries', () => {
  it('is not examined again in each turn', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group } = await startSlowGroup(world);
      using checks = vi.spyOn(TurnBudget.prototype, 'pause', 'get');
      await Promise.all(ones.map(() => group.query(null, 'strong')));
      expect(checks.mock.calls.length).toBeLessThan(4 * ones.length);
    }));

  it('delays neither weak queries nor the queries of other groups until its end', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, groups, progress, untilBegun } = await startSlowGroup(world);
      const options = { machine: register(), consensus: { founders: 1 }, waitUntilCaughtUp: true };
      const other = await groups.join({ key: 'other', ...options });
      const backlog = Promise.all(ones.map(() => group.query(null, 'strong')));
      await untilBegun('queries');
      await Promise.all([group.query(null, 'weak'), other.query(null as never, 'strong')]);
      expect(progress.queries).toBeLessThan(ones.length / 4);
      await backlog;
    }));

  it('does not delay the abort of its last query', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { group, progress, untilBegun } = await startSlowGroup(world);
      const abort = new AbortController();
      const backlog = Promise.all(ones.slice(1).map(() => group.query(null, 'strong')));
      const last = group.query(null, 'strong', { signal: abort.signal });
      await untilBegun('queries');
      abort.abort();
      await expect(last).rejects.toMatchObject({ code: 'ERR_ABORTED' });
      expect(progress.queries).toBeLessThan(ones.length / 4);
      await backlog;
    }));
});

it.for([
  ['their signal is aborted', 'ERR_ABORTED'],
  ['the group is closed', 'ERR_GROUP_CLOSED'],
])('thousands of strong queries without a leader are rejected over several turns when %s', ([, code]) =>
  inWorld({ seed: 1 }, async (world) => {
    const host = world.host('member');
    const groups = createGroups(await startBase(host, []));
    const group = await groups.join({ key: 'alone', machine: register(), consensus: { founders: 3 } });
    const [abort, rejections] = [new AbortController(), countPerTurn(host.runtime)];
    const queries = Array.from({ length: 4_000 }, () =>
      group.query(null as never, 'strong', { signal: abort.signal }).catch((error: MosaikError) => {
        rejections.count();
        return error.code;
      }),
    );
    if (code === 'ERR_ABORTED') abort.abort();
    else await group.close();
    expect(new Set(await Promise.all(queries))).toEqual(new Set([code]));
    expect(rejections.max).toBeLessThan(queries.length / 2);
  }),
);

describe('a member that applies commands more slowly than the others', () => {
  /** Lets a fast member write one entry after the other, which is full if the slow member leads. Returns the group of the slow member. */
  async function writeBeside(world: World, role: 'leader' | 'follower') {
    const consensus = { founders: 3, compareStateEvery: 0 };
    const [own, others] =
      role === 'leader' ? (['normal', { reluctant: 3 }] as const) : ([{ reluctant: 3 }, 'normal'] as const);
    const slow = await startNode(world, 'slow', { consensus, leadership: own, rules: { sliceMs: 0 } });
    const options = { consensus, leadership: others, bootstrap: ['sim://slow'] };
    const writer = await startNode(world, 'writer', options);
    const nodes = [slow, writer, await startNode(world, 'third', options)];
    await world.until(() => isFormed(nodes, 3) && (leaderOf(nodes) === slow) === (role === 'leader'));
    const commands = ones
      .slice(0, 120)
      .map((value, index) => ({ put: 'k'.repeat(index >= 116 && role === 'leader' ? 4_096 : 1), value }));
    for (let count = 0; count < (role === 'leader' ? 20 : 700); count++)
      await writer.group.executeMany(commands);
    return slow.group;
  }

  it('slows down the writers if it leads', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { committed, applied } = (await writeBeside(world, 'leader')).log().value;
      expect(committed - applied).toBeLessThan(5);
    }));

  it('reports that it is catching up if it follows', () =>
    inWorld({ seed: 1 }, async (world) => {
      expect((await writeBeside(world, 'follower')).why().code).toBe('catchingUp');
    }));
});
