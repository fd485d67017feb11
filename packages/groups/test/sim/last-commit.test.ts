import { simulated } from '@mosaik/raft-log/simulated';
import { decodeEntry } from '@mosaik/state-machine/applier';
import { createDisk } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { type Node, startNode } from './cluster.ts';

/** Lets the other messages of a node overtake its bulk messages, except for the next one. */
function delayBulkMessages({ transport, host }: Node, delayMs: number): void {
  for (const link of transport.links().filter(({ protocol }) => protocol.includes('groups/bulk'))) {
    const send = link.trySendEncoded.bind(link);
    let frames = 0;
    link.trySendEncoded = (frame) => {
      if (frames++ === 0) return send(frame);
      host.runtime.setTimer(delayMs, () => link.end === undefined && send(frame));
      return true;
    };
  }
}

it.each([0, 5, 60])(
  'an observer applies the last command of a writer on disk that closes, although its commit index is %i ms late',
  (delayMs) =>
    inWorld({ seed: 1 }, async (world) => {
      const storage = simulated(createDisk(world.host('n0'), { runtime: world.runtime }));
      const writer = await startNode(world, 'n0', { storage });
      await writer.group.execute({ put: 'x', value: 1 });
      const reader = await startNode(world, 'reader', { bootstrap: ['sim://n0'], leadership: 'observer' });
      await reader.group.when().caughtUp();
      await world.sleep(500);
      if (delayMs > 0) delayBulkMessages(writer, delayMs);
      await writer.group.execute({ put: 'x', value: 2 });
      await writer.group.close();
      await world.sleep(5_000);
      expect((await reader.group.query({ get: 'x' }, 'weak')).result.entries[0]?.value).toBe(2);
    }),
);

it('the session of an observer ends when it closes, although its bulk messages are late', () =>
  inWorld({ seed: 1 }, async (world) => {
    const proposed: string[] = [];
    await startNode(world, 'n0', {
      watchCore: (raft) => {
        const propose = raft.propose.bind(raft);
        raft.propose = (entries) => {
          proposed.push(...entries.flatMap((data) => decodeEntry(data).records.map(({ kind }) => kind)));
          return propose(entries);
        };
        return raft;
      },
    });
    const observer = await startNode(world, 'observer', { bootstrap: ['sim://n0'], leadership: 'observer' });
    await observer.group.execute({ put: 'x', value: 1 });
    delayBulkMessages(observer, 60);
    await observer.group.execute({ put: 'x', value: 2 });
    await observer.group.close();
    await world.sleep(1_000);
    expect(proposed).toEqual(['open', 'run', 'run', 'close']);
  }));
