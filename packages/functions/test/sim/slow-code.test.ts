import { workPerTurn } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Echo = fn<number, number>('echo');
const Numbers = fn<null, number, 'response'>('numbers', { stream: 'response' });
const numbers = Array.from({ length: 300 }, (_, index) => index);
/** Each piece of work takes 1 ms. */
const PER_TURN_MAX = 30;

describe.each(['server', 'client'] as const)('slow code of the %s lets other events run', (slow) => {
  it.each([1, 1_000])(
    'during a burst of calls, which keep their order, with maxConcurrent %d',
    (maxConcurrent) =>
      inWorld({ seed: 1 }, async (world) => {
        const nodes = await startNodes(world, 'server', 'client');
        const work = workPerTurn(nodes[slow].host.runtime, 1);
        const handled: number[] = [];
        const handle = async (request: number): Promise<number> => {
          // With one call at a time, all others enter the queue meanwhile.
          await (request === -1 ? world.sleep(100) : undefined);
          if (slow === 'server') work.count();
          if (request >= 0) handled.push(request);
          return request;
        };
        nodes.server.functions.handler(Echo, handle, { maxConcurrent });
        const echo = nodes.client.functions.caller(Echo);
        await echo(-1);
        await Promise.all(
          [-1, ...numbers].map((request) => echo(request).then(() => slow === 'client' && work.count())),
        );
        expect(handled).toEqual(numbers);
        expect(work.max).toBeLessThan(PER_TURN_MAX);
      }),
  );

  it('during a stream of responses', () =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes = await startNodes(world, 'server', 'client');
      const work = workPerTurn(nodes[slow].host.runtime, 1);
      nodes.server.functions.handler(Numbers, async function* () {
        for (const number of numbers) {
          if (slow === 'server') work.count();
          yield number;
        }
      });
      const received: number[] = [];
      for await (const number of nodes.client.functions.caller(Numbers)(null)) {
        if (slow === 'client') work.count();
        received.push(number);
      }
      expect(received).toEqual(numbers);
      expect(work.max).toBeLessThan(PER_TURN_MAX);
    }));
});

it('a node that closes during a burst refuses the calls that have not begun, and another handler runs them', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { closing, other, client } = await startNodes(world, 'closing', 'other', 'client');
    const work = workPerTurn(closing.host.runtime, 1);
    const begun = Promise.withResolvers<void>();
    closing.functions.handler(Echo, (request) => {
      work.count();
      if (request === 20) begun.resolve();
      return request;
    });
    const echo = client.functions.caller(Echo);
    await echo(0);
    const calls = Promise.all(numbers.map((request) => echo(request)));
    await begun.promise;
    other.functions.handler(Echo, (request) => request);
    await closing.functions.close();
    await closing.transport.close();
    expect(await calls).toEqual(numbers);
  }));

it('a call whose deadline passes behind slow ones does not run', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { server, client } = await startNodes(world, 'server', 'client');
    const work = workPerTurn(server.host.runtime, 1);
    const handler = server.functions.handler(Echo, (request) => {
      work.count();
      return request;
    });
    const echo = client.functions.caller(Echo);
    await echo(0);
    await Promise.allSettled(numbers.slice(0, 200).map((request) => echo(request, { timeoutMs: 50 })));
    expect(handler.stats.ended).toBeLessThan(60);
  }));
