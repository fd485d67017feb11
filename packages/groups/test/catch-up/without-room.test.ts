import type { LogIndex } from '@mosaik/raft';
import { expect, it } from 'vitest';
import { inPulling, LEADER } from './pulling.ts';

it('a member without room fetches each new entry at once, and the same one only every 5 s', () =>
  inPulling([{ id: LEADER, base: 0, commit: 100 }], async ({ world, puller, handed }) => {
    const fetchEach = async (indexes: readonly number[]): Promise<void> => {
      for (const index of indexes as LogIndex[])
        await puller.fetch({ from: index, to: index, leader: LEADER, lacksRoom: true });
    };
    await fetchEach([2, 3, 4, 4, 4]);
    expect(handed).toEqual([2, 3, 4]);
    await world.sleep(5_000);
    await fetchEach([4, 4]);
    expect(handed).toEqual([2, 3, 4, 4]);
  }));
