import type { LogIndex, MemberId, Term } from '@mosaik/raft';
import { describe, expect, it, vi } from 'vitest';
import type { GroupMessage } from '../../src/wire/messages.ts';
import {
  chunksOf,
  entriesFrom,
  INDEX,
  inPulling,
  LATE,
  LEADER,
  type Other,
  type Pulling,
  TERM,
} from './pulling.ts';

const LAST = 40_000 as LogIndex;
const OTHER = 'other' as MemberId;
const CHUNKS = 200;

/** A member with all entries. */
function whole(id: MemberId, rest: Partial<Other> = {}): Other {
  return { id, base: 0, commit: LAST, ...rest };
}

/** A member whose log is pruned up to its snapshot. */
function pruned(id: MemberId, rest: Partial<Other> = {}): Other {
  return { id, base: INDEX, commit: INDEX, snapshot: chunksOf(CHUNKS), ...rest };
}

async function pullEntries({ puller, handed }: Pulling): Promise<void> {
  await puller.fetch({ from: 1 as LogIndex, to: LAST, leader: LEADER });
  expect(handed).toEqual(entriesFrom(1, LAST).map(({ index }) => index));
}

async function pullSnapshot({ puller, installed }: Pulling): Promise<void> {
  await puller.fetch({ from: 1 as LogIndex, to: INDEX, leader: LEADER });
  expect(installed).toHaveLength(1);
  const manifest = await installed[0]?.stage.commit();
  expect(manifest?.root).toEqual(chunksOf(CHUNKS).manifest.root);
}

describe('entries', () => {
  it('are also fetched from a member that is bonded while the fetch is running', () => {
    const others: Other[] = [];
    const bondLate = (nth: number): undefined => {
      if (nth === 3 && others.length === 1) others.push(whole(LATE));
    };
    others.push(
      whole(LEADER, {
        fails: (question, nth) => (question.kind === 'entriesAsk' ? bondLate(nth) : undefined),
      }),
    );
    return inPulling(others, async (pulling) => {
      await pullEntries(pulling);
      expect(pulling.count('entriesAsk', LATE)).toBeGreaterThan(5);
    });
  });

  it('are no longer fetched when the leader has sent later ones', () =>
    inPulling([whole(LEADER)], async ({ world, puller, handed, status, count }) => {
      const fetching = puller.fetch({ from: 1 as LogIndex, to: LAST, leader: LEADER });
      await world.until(() => handed.length > 0, { withinMs: 1_000 });
      status.commit = LAST / 2;
      const asked = count('entriesAsk');
      await fetching;
      expect(count('entriesAsk')).toBe(asked);
    }));

  it('that are lost on the way are requested again', () =>
    inPulling(
      [
        whole(LEADER, {
          fails: ({ kind }, nth) => (kind === 'entriesAsk' && nth % 7 === 0 ? 'lost' : undefined),
        }),
      ],
      async (pulling) => {
        await pullEntries(pulling);
        expect(pulling.count('rangeAsk')).toBe(1);
      },
    ));

  it('that arrive after the timeout are accepted', () =>
    inPulling([whole(LEADER, { delayMs: 4_500 })], async (pulling) => {
      await pullEntries(pulling);
      expect(pulling.count('rangeAsk')).toBe(1);
      expect(pulling.count('entriesAsk')).toBe(1 + Math.ceil((LAST - 1) / 256));
    }));

  it.each([
    [15, 1],
    [40, 20],
  ])('are fetched even if each answer takes %d ms, longer than the timeout', (entryMs, pulls) => {
    const last = 4_000;
    let freeAtMs = 0;
    const delayMs = (question: GroupMessage, nowMs: number): number => {
      const count = question.kind === 'entriesAsk' ? Math.min(question.to, last) - question.from + 1 : 0;
      freeAtMs = Math.max(nowMs, freeAtMs) + entryMs * count + 5;
      return freeAtMs - nowMs;
    };
    return inPulling([whole(LEADER, { commit: last, delayMs })], async ({ world, puller, handed, count }) => {
      while (handed.length < last && world.now < 1_000_000) {
        await puller.fetch({ from: (handed.length + 1) as LogIndex, to: last as LogIndex, leader: LEADER });
        await world.sleep(200);
      }
      expect(handed).toHaveLength(last);
      // If something is requested twice, all of it must arrive before anything else is requested.
      expect(world.now).toBeLessThan(2.5 * entryMs * last);
      expect(count('rangeAsk')).toBeLessThanOrEqual(pulls);
    });
  });

  it.each([
    ['small', 0, 17],
    ['large', 100_000, 4],
  ])('that are %s are fetched ahead of missing ones up to a limit', (_, entryBytes, slices) => {
    const fails: Other['fails'] = ({ kind }, nth) => (kind === 'entriesAsk' && nth <= 2 ? 'lost' : undefined);
    return inPulling(
      [whole(OTHER, { entryBytes, fails }), whole(LATE, { entryBytes }), whole(LEADER)],
      async ({ world, puller, count }) => {
        const fetching = puller.fetch({ from: 1 as LogIndex, to: LAST, leader: LEADER });
        // An idle member repeats the lost requests after 500 ms.
        await world.sleep(490);
        expect(count('entriesAsk')).toBe(slices);
        puller.close();
        await fetching;
      },
    );
  });

  it('that only one member has and does not send end the fetch, although others have the rest', () =>
    inPulling(
      [
        whole(LEADER, { commit: 10_000 }),
        whole(OTHER, { fails: ({ kind }) => (kind === 'entriesAsk' ? 'lost' : undefined) }),
        whole(LATE, { commit: 10_000 }),
      ],
      async ({ puller, handed }) => {
        await puller.fetch({ from: 1 as LogIndex, to: LAST, leader: LEADER });
        expect(handed).toEqual(entriesFrom(1, 10_000).map(({ index }) => index));
      },
    ));
});

describe('the leader', () => {
  const stuck: Other['fails'] = ({ kind }) => (kind === 'entriesAsk' ? 'lost' : undefined);

  it('is not asked for entries that others have', () =>
    inPulling([whole(LEADER), whole(OTHER)], async (pulling) => {
      await pullEntries(pulling);
      expect(pulling.count('entriesAsk', LEADER)).toBe(0);
    }));

  it('is asked if others have the entries but do not send them', () =>
    inPulling(
      [whole(LEADER), whole(OTHER, { fails: stuck }), whole(LATE, { commit: 10_000 })],
      async (pulling) => {
        await pullEntries(pulling);
        // Data that another member is sending is not awaited first.
        expect(pulling.world.now).toBeLessThan(60_000);
      },
    ));

  it('is asked for the rest if another member stops sending, also in a later term and after a late answer', () =>
    inPulling(
      [
        whole(LEADER, { delayMs: 450, term: 9 as Term }),
        whole(OTHER, { fails: (question, nth) => (nth > 5 ? stuck(question, nth) : undefined) }),
      ],
      async (pulling) => {
        await pullEntries(pulling);
        expect(pulling.terms.at(0)).toBe(TERM);
        expect(pulling.terms.at(-1)).toBe(9);
      },
    ));
});

describe('a snapshot', () => {
  const lateOf = (late: Other): Other[] => {
    const others: Other[] = [];
    const fails: Other['fails'] = ({ kind }, nth) => {
      if (kind === 'chunkAsk' && nth === 5) others.push(late);
      return undefined;
    };
    others.push(pruned(LEADER, { fails }));
    return others;
  };

  it('is also fetched from a member that is bonded while chunks are missing', () =>
    inPulling(lateOf(pruned(LATE)), async (pulling) => {
      await pullSnapshot(pulling);
      expect(pulling.count('chunkAsk', LATE)).toBeGreaterThan(0.3 * CHUNKS);
      expect(pulling.count('chunkAsk')).toBe(CHUNKS);
      expect(pulling.count('manifestAsk', LATE)).toBe(1);
    }));

  it('belongs to the term of the first member that offered it, and one of a later term can help', () =>
    inPulling(lateOf(pruned(LATE, { term: 9 as Term })), async (pulling) => {
      await pullSnapshot(pulling);
      expect(pulling.count('chunkAsk', LATE)).toBeGreaterThan(0.3 * CHUNKS);
      expect(pulling.installed[0]?.term).toBe(TERM);
    }));

  it('is not fetched from a member that is bonded later and has another one', () =>
    inPulling(lateOf(pruned(LATE, { snapshot: chunksOf(CHUNKS, 1) })), async (pulling) => {
      await pullSnapshot(pulling);
      expect(pulling.count('manifestAsk', LATE)).toBe(1);
      expect(pulling.count('chunkAsk', LATE)).toBe(0);
    }));

  it('keeps its chunks when an answer is lost', () =>
    inPulling(
      [
        pruned(LEADER, {
          fails: ({ kind }, nth) => (kind === 'chunkAsk' && nth === CHUNKS ? 'lost' : undefined),
        }),
      ],
      async (pulling) => {
        await pullSnapshot(pulling);
        expect(pulling.count('chunkAsk')).toBe(CHUNKS + 1);
        expect(pulling.count('manifestAsk')).toBe(1);
      },
    ));

  it('keeps its chunks when the last one was requested from a member that has disconnected', () =>
    inPulling(
      [
        pruned(LEADER),
        pruned(OTHER, {
          // Slow enough for all others to finish before this member turns out to be silent.
          fails: ({ kind }, nth) => (kind === 'chunkAsk' && nth > 3 ? 'lost' : undefined),
        }),
      ],
      async (pulling) => {
        await pullSnapshot(pulling);
        expect(pulling.count('manifestAsk')).toBe(2);
        expect(pulling.count('chunkAsk')).toBe(CHUNKS + pulling.count('chunkAsk', OTHER) - 3);
      },
    ));

  it('keeps its chunks while the only bond is restored', () => {
    let isAway = false;
    const fails: Other['fails'] = ({ kind }, nth) => {
      if (kind === 'chunkAsk' && nth === 20) isAway = true;
      return undefined;
    };
    return inPulling([pruned(LEADER, { isAway: () => isAway, fails })], async (pulling) => {
      void pulling.world.sleep(3_000).then(() => {
        isAway = false;
      });
      await pullSnapshot(pulling);
      expect(pulling.count('manifestAsk')).toBe(1);
    });
  });

  it('is no longer fetched from a member that has sent a wrong chunk', () =>
    inPulling(
      [pruned(LEADER), pruned(OTHER, { fails: ({ kind }) => (kind === 'chunkAsk' ? 'wrong' : undefined) })],
      async (pulling) => {
        await pullSnapshot(pulling);
        // Two requests are pending when the first answer arrives.
        expect(pulling.count('chunkAsk', OTHER)).toBe(2);
      },
    ));

  it('whose chunks take longer than the timeout is fetched once', () =>
    inPulling([pruned(LEADER, { delayMs: 4_500 })], async (pulling) => {
      await pullSnapshot(pulling);
      expect(pulling.count('manifestAsk')).toBe(1);
      expect(pulling.count('chunkAsk')).toBeLessThan(CHUNKS + 6);
    }));

  it('is given up and forgotten when no node answers any more', () =>
    inPulling(
      [pruned(LEADER, { fails: ({ kind }, nth) => (kind === 'chunkAsk' && nth > 10 ? 'lost' : undefined) })],
      async ({ world, puller, installed, log, count }) => {
        await puller.fetch({ from: 1 as LogIndex, to: INDEX, leader: LEADER });
        expect(installed).toEqual([]);
        expect(count('chunkAsk')).toBeLessThan(20);
        expect(world.now).toBeLessThan(100_000);
        // A partial snapshot that was not discarded would prevent another one.
        const meta = { index: INDEX, term: TERM, configuration: { voters: [], learners: [] } };
        await (await log.stageSnapshot(meta)).discard();
      },
    ));

  it('is given up at once when the fetcher is closed', () =>
    inPulling([pruned(LEADER, { delayMs: 300 })], async ({ world, puller, installed, count }) => {
      const pulling = puller.fetch({ from: 1 as LogIndex, to: INDEX, leader: LEADER });
      await world.until(() => count('chunkAsk') > 6);
      puller.close();
      const closedAtMs = world.now;
      const before = count('chunkAsk');
      await pulling;
      expect(world.now).toBe(closedAtMs);
      expect(count('chunkAsk')).toBe(before);
      expect(installed).toEqual([]);
    }));
});

describe('a fetcher that is closed during a survey sends no further requests', () => {
  const closed = (others: Other[], to: LogIndex): Promise<void> =>
    inPulling(others, async ({ world, puller, asked }) => {
      const pulling = puller.fetch({ from: 1 as LogIndex, to, leader: LEADER });
      await world.sleep(100);
      puller.close();
      const [count, atMs] = [asked.length, world.now];
      await pulling;
      expect([asked.length, world.now]).toEqual([count, atMs]);
    });

  it('of entries', () => closed([whole(OTHER), whole(LEADER, { delayMs: 300 })], LAST));

  it('of snapshots', () =>
    closed(
      [pruned(OTHER), pruned(LEADER, { fails: ({ kind }) => (kind === 'rangeAsk' ? 'lost' : undefined) })],
      INDEX,
    ));

  it('of members without anything to fetch', () =>
    closed([{ id: OTHER, base: 0, commit: 0 }, pruned(LEADER, { delayMs: 300 })], INDEX));
});

describe('a snapshot for a slow disk', () => {
  /** Makes each chunk wait for `sync` after it was verified. */
  function delayWrites({ log }: Pulling, sync: (position?: number) => Promise<void>): void {
    const stageSnapshot = log.stageSnapshot.bind(log);
    vi.spyOn(log, 'stageSnapshot').mockImplementation(async (...args) => {
      const stage = await stageSnapshot(...args);
      const write = stage.write.bind(stage);
      stage.write = (chunk, position) => write(chunk, position).then(() => sync(position));
      return stage;
    });
  }

  it('shares each fsync between many chunks, and replaces a wrong one', () =>
    inPulling([pruned(LEADER, { delayMs: 1 }), pruned(OTHER, { fails: () => 'wrong' })], async (pulling) => {
      const { world } = pulling;
      delayWrites(pulling, () => world.sleep(60 - (world.now % 30)));
      await pullSnapshot(pulling);
      expect(world.now / 30).toBeLessThan(CHUNKS / 6);
    }));

  it('is not requested further while the disk stalls', () =>
    inPulling([pruned(LEADER)], async (pulling) => {
      const stall = pulling.world.sleep(10_000);
      delayWrites(pulling, () => stall);
      const pulled = pullSnapshot(pulling);
      await pulling.world.sleep(9_000);
      expect(pulling.count('chunkAsk')).toBeLessThan(30);
      await pulled;
    }));

  it.each([3, CHUNKS - 1])('is not installed if the write of chunk %d fails', (failing) =>
    inPulling([pruned(LEADER)], async (pulling) => {
      delayWrites(pulling, async (position) => {
        await pulling.world.sleep(30);
        if (position === failing) throw new Error('the disk has failed');
      });
      await pulling.puller.fetch({ from: 1 as LogIndex, to: INDEX, leader: LEADER });
      expect(pulling.count('chunkAsk')).toBeGreaterThan(failing);
      expect(pulling.installed).toEqual([]);
    }),
  );
});

describe('a survey', () => {
  it('continues if all members take longer than its timeout', () =>
    inPulling([pruned(LEADER, { delayMs: 900 })], pullSnapshot));

  it('does not end with the answer of a member that is as far behind as this one', () =>
    inPulling([{ id: LATE, base: 0, commit: 0 }, pruned(LEADER, { delayMs: 600 })], pullSnapshot));

  it('also requests a snapshot from a member that has not reported in time that it has one', () => {
    const quick = pruned(OTHER);
    const slowRange: Other = {
      ...quick,
      id: LATE,
      fails: ({ kind }) => (kind === 'rangeAsk' ? 'lost' : undefined),
    };
    return inPulling([quick, slowRange], async (pulling) => {
      await pullSnapshot(pulling);
      expect(pulling.count('chunkAsk', LATE)).toBeGreaterThan(0.3 * CHUNKS);
    });
  });

  it('does not exclude members that answer late', () =>
    inPulling([pruned(OTHER, { delayMs: 350 }), pruned(LEADER, { delayMs: 450 })], async (pulling) => {
      await pullSnapshot(pulling);
      expect(pulling.count('chunkAsk', LEADER)).toBeGreaterThan(0.3 * CHUNKS);
    }));
});
