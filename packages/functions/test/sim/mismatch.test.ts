import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { fn, type StreamSide } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const SIDES: readonly StreamSide[] = ['none', 'request', 'response', 'both'];
const PAIRS = SIDES.flatMap((ours) => SIDES.filter((side) => side !== ours).map((theirs) => [ours, theirs]));

async function first(responses: AsyncIterable<unknown>): Promise<unknown> {
  for await (const response of responses) return response;
  return undefined;
}

describe('a call whose definition has another `stream` than that of the handler', () => {
  it.each(PAIRS)('is refused before it runs: caller %s, handler %s', async (ours, theirs) => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      let runs = 0;
      handler.functions.handler(fn('list', { stream: theirs as 'none' }), () => void runs++);
      const call = caller.functions.caller(
        fn<unknown, unknown, StreamSide>('list', { stream: ours as 'none' }),
      );
      const result = (call as (request: unknown) => Promise<unknown> | AsyncIterable<unknown>)([1, 2, 3]);
      await expect(result instanceof Promise ? result : first(result)).rejects.toMatchObject({
        code: 'ERR_CALL_MISMATCH',
        outcome: 'notStarted',
        message: `the call of "list" was refused: the handler defines the function with stream: '${theirs}', and the caller with stream: '${ours}'. Use the same definition on both sides`,
      });
      expect(runs).toBe(0);
    });
  });
});

describe('an error that the handler declares', () => {
  const Order = fn('order', { request: z.string(), errors: { full: z.object({ max: z.number() }) } });

  it('names the function unless it has a message of its own', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Order, (message) => {
        throw Order.error('full', { max: 3 }, message === '' ? undefined : message);
      });
      const order = caller.functions.caller(Order);
      const message = 'the call of "order" failed with the error "full"';
      await expect(order('')).rejects.toMatchObject({ reason: 'full', message });
      await expect(order('no room')).rejects.toMatchObject({ reason: 'full', message: 'no room' });
    });
  });

  it('is the cause of a CallError if the definition of the caller does not declare it', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Order, () => {
        throw Order.error('full', { max: 3 });
      });
      await expect(caller.functions.caller(fn<string, void>('order'))('')).rejects.toMatchObject({
        code: 'ERR_CALL_FAILED',
        message: 'the call of "order" failed with the error "full"',
        cause: { reason: 'full', data: { max: 3 } },
      });
    });
  });
});

it.each([
  ['request schema', fn('length', { request: z.number() })],
  ['`stream`', fn('length', { stream: 'response' })],
])('calls avoid a handler with another %s, and succeed at the others', (_, Outdated) =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, current, outdated } = await startNodes(world, 'caller', 'current', 'outdated');
    const Length = fn<string, number>('length');
    current.functions.handler(Length, (text) => world.sleep(5).then(() => text.length));
    const refusing = outdated.functions.handler(Outdated as never, () => expect.unreachable());
    await world.sleep(2_000);
    const length = caller.functions.caller(Length);
    for (let round = 0; round < 20; round++)
      expect(await Promise.all(['a', 'bb', 'ccc'].map((text) => length(text)))).toEqual([1, 2, 3]);
    expect(refusing.stats.refused).toBeGreaterThan(0);
    expect(refusing.stats.refused).toBeLessThan(4);
  }),
);

it('a large request that is invalid for all handlers reaches four of them, and does not change the choice of later calls', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, ...nodes } = await startNodes(world, 'caller', 'a', 'b', 'c', 'd', 'e', 'f');
    const Checked = fn('length', { request: z.string(), response: z.number() });
    const handlers = Object.values(nodes).map(({ functions }) =>
      functions.handler(Checked, (text) => world.sleep(5).then(() => text.length)),
    );
    await world.sleep(2_000);
    const length = caller.functions.caller(fn<unknown, number>('length'));
    await expect(length(new Uint8Array(500_000))).rejects.toMatchObject({
      code: 'ERR_CALL_INVALID',
      outcome: 'notStarted',
    });
    expect(handlers.filter(({ stats }) => stats.refused > 0)).toHaveLength(4);
    await length('first');
    await Promise.all(Array.from({ length: 120 }, () => length('next')));
    expect(Math.min(...handlers.map(({ stats }) => stats.ended))).toBeGreaterThan(10);
  }));

it('an invalid request fails as such, also if another handler refuses its caller', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, open, closed } = await startNodes(world, 'caller', 'open', 'closed');
    const Checked = fn('length', { request: z.string(), response: z.number() });
    open.functions.handler(Checked, () => 0);
    closed.functions.handler(Checked, () => 0, { requireIf: () => false });
    await world.sleep(2_000);
    const length = caller.functions.caller(fn<unknown, number>('length'));
    for (let count = 0; count < 5; count++)
      await expect(length(1)).rejects.toMatchObject({ code: 'ERR_CALL_INVALID' });
  }));

it('calls reach the only handler whose definition fits, although it is busy and six others are idle', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller, current, ...outdated } = await startNodes(
      world,
      'caller',
      'current',
      'a',
      'b',
      'c',
      'd',
      'e',
      'f',
    );
    const Length = fn<string, number>('length');
    current.functions.handler(Length, (text) => world.sleep(1_000).then(() => text.length));
    for (const { functions } of Object.values(outdated))
      functions.handler(fn('length', { request: z.number() }), () => expect.unreachable());
    await world.sleep(2_000);
    const length = caller.functions.caller(Length);
    expect(await Promise.all(['a', 'bb', 'ccc'].map((text) => length(text)))).toEqual([1, 2, 3]);
  }));
