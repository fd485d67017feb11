import { expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNode, startNodes } from '../support/cluster.ts';

const Name = fn<null, string>('name');

it('a node that has just started passes a call that its own handler refuses to another handler', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { server } = await startNodes(world, 'server');
    server.functions.handler(Name, () => 'server');
    await world.sleep(1_000);
    const { functions } = await startNode(world, world.host('new'));
    functions.handler(Name, () => 'new', { requireIf: () => false });
    expect(await functions.caller(Name)(null)).toBe('server');
  }));
