import { createWorld, workPerTurn } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { fn, map, Network, queue, register, space, stream } from '../src/index.ts';

const ALONE = { consensus: { founders: 1 } };
/** No codec can encode a function. */
const INVALID = (() => {}) as never;

const calls: Record<string, (node: Network) => Promise<() => Promise<unknown>>> = {
  async 'writes to a map'(node) {
    const users = await node.collections.open(map('users'), ALONE);
    return () => users.set('ann', INVALID);
  },
  async transactions(node) {
    const bank = await node.collections.open(space('bank', { accounts: map('accounts') }), ALONE);
    return () => bank.transact(({ accounts }) => accounts.set('ann', INVALID));
  },
  async 'new jobs'(node) {
    const tasks = await node.queues.open(queue('tasks'), ALONE);
    return () => tasks.add(INVALID);
  },
  async commands(node) {
    const group = await node.groups.join({ key: 'register', machine: register(), ...ALONE });
    return () => group.execute(INVALID);
  },
  async 'lists of commands'(node) {
    const group = await node.groups.join({ key: 'register', machine: register(), ...ALONE });
    return () => group.executeMany([INVALID]);
  },
  async calls(node) {
    const call = node.functions.caller(fn('call'));
    return () => call(INVALID);
  },
  async 'reads of a closed consumer'(node) {
    const consumer = node.streams.consumer(stream('closed'));
    await consumer.close();
    return () => consumer.receive();
  },
};

it.each(Object.entries(calls))(
  'a loop that ignores the errors of %s lets other events run',
  async (_, prepare) => {
    const world = createWorld({ seed: 1, networkName: 'demo' });
    await world.run(async () => {
      const host = world.host('node');
      await using node = await Network.create('demo', { transport: host.transport() });
      const call = await prepare(node);
      const work = workPerTurn(host.runtime, 0.1);
      for (let count = 0; count < 500; count++) await call().then(() => expect.unreachable(), work.count);
      expect(work.max).toBeLessThan(50);
    });
  },
);
