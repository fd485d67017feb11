import { ticketRules } from '@mosaik/discovery';
import { uniqueId } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import { workPerTurn } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { memory, type Replay } from '../../src/index.ts';
import { inWorld, startNode, startNodes, takeData } from '../support/cluster.ts';

it('a replica lets other events run while it verifies the tickets of many readers again', {
  tags: 'slow',
}, async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { server } = await startNodes(world, 'server');
    let verify = (): boolean => true;
    const rules = ticketRules({ signature: 'pass', class: uniqueId('pass'), isValid: () => verify() });
    const Guarded = stream<number>('guarded', { consumersNeed: rules });
    await server.store.retain(Guarded, { storage: memory() });
    await server.streams.producer(Guarded).send(1);
    const replays: Replay<number>[] = [];
    for (let index = 0; index < 40; index++) {
      const node = await startNode(world.host(`reader${index}`), { bootstrap: ['sim://server'] });
      node.discovery.addTicket({ class: rules.class, data: Uint8Array.of(1) });
      replays.push(node.store.replay(Guarded));
    }
    for (const replay of replays) await takeData(replay, 1);
    const work = workPerTurn(server.host.runtime, 0.5);
    verify = () => {
      work.count();
      return false;
    };
    rules.recheck();
    await world.until(() => replays.every((replay) => replay.why().text.includes('ticket')), {
      withinMs: 100,
    });
    expect(work.max).toBeLessThan(40);
  });
});
