import { setLogSink } from '@mosaik/primitives';
import { expect, it, onTestFinished } from 'vitest';
import { inWorld } from '../support/world.ts';
import { isFormed, type Node, startNode } from './cluster.ts';

const SUBSCRIPTIONS: Record<string, (node: Node, listener: () => void) => unknown> = {
  'a condition': ({ group }, listener) => group.when().online().subscribe(listener),
  'bonds()': ({ group }, listener) => group.bonds().subscribe(listener),
  'log()': ({ group }, listener) => group.log().subscribe(listener),
  'the catalog': ({ discovery }, listener) => discovery.watch().subscribe(listener),
  'the connections': ({ transport }, listener) => transport.connections.subscribe(listener),
};

it.each(Object.entries(SUBSCRIPTIONS))(
  'a member continues if a listener of %s throws, and reports the error once',
  (_, subscribe) =>
    inWorld({ seed: 1 }, async (world) => {
      const alerts: string[] = [];
      onTestFinished(setLogSink(({ message }) => void alerts.push(message)));
      const options = { bootstrap: ['sim://first'] };
      const nodes = [await startNode(world, 'first'), await startNode(world, 'second', options)];
      const listening = await startNode(world, 'listening', options);
      subscribe(listening, () => {
        throw new Error('bad listener');
      });
      nodes.push(listening, await startNode(world, 'last', options));
      await world.until(() => isFormed(nodes, 3));
      await listening.group.execute({ put: 'x', value: 1 });
      expect(alerts).toEqual([expect.stringContaining('a listener has thrown: Error: bad listener')]);
    }),
);
