import { expect, it, vi } from 'vitest';
import { stream } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Numbers = stream<number>('numbers');
const Words = stream<string>('words');

it('a new producer notifies the open consumers of its stream on its node, and visits no others', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { streams } = (await startNodes(world, 'node')).node;
    const closed = streams.consumer(Numbers);
    const open = streams.consumer(Numbers);
    const readOtherId = vi.spyOn(streams.consumer(Words), 'id', 'get');
    await closed.close();
    await world.sleep(1_000);
    readOtherId.mockClear();
    streams.producer(Numbers);
    expect(readOtherId).not.toHaveBeenCalled();
    await open.when().subscribed();
  }));
