import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { fn } from '../../src/index.ts';
import { inWorld, type Node, startNodes } from '../support/cluster.ts';

const MIB = 1024 * 1024;
const Blob = fn<number, Uint8Array>('blob');
const Length = fn<Uint8Array, number>('length');
const Up = fn<Uint8Array, number, 'request'>('up', { stream: 'request' });
const Down = fn<number, Uint8Array, 'response'>('down', { stream: 'response' });
const Picky = fn('picky', {
  request: z.number(),
  response: z.number(),
  errors: { refused: z.object({ why: z.string() }) },
});

function linksOf({ transport }: Node): number {
  return transport.links().filter(({ protocol }) => protocol.includes('/function/')).length;
}

describe('a large message', () => {
  it('arrives unchanged, and small ones overtake it', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Blob, (length) => new Uint8Array(length).fill(7));
      handler.functions.handler(Length, ({ length }) => length);
      const blob = caller.functions.caller(Blob);
      const length = caller.functions.caller(Length);
      await blob(1);
      const ended: string[] = [];
      const large = blob(8 * MIB).then((response) => {
        ended.push('large response');
        return response;
      });
      const upload = length(new Uint8Array(8 * MIB)).then(() => ended.push('large request'));
      expect(await length(new Uint8Array(3))).toBe(3);
      expect((await blob(5)).length).toBe(5);
      expect(ended).toEqual([]);
      expect(Buffer.from(await large).equals(Buffer.alloc(8 * MIB, 7))).toBe(true);
      await upload;
    });
  });

  it('waits if its function has sent 48 MiB of requests', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      let running = 0;
      let most = 0;
      handler.functions.handler(Length, async ({ length }) => {
        most = Math.max(most, ++running);
        await world.sleep(1_000);
        running--;
        return length;
      });
      const length = caller.functions.caller(Length);
      const uploads = Array.from({ length: 10 }, () => length(new Uint8Array(8 * MIB)));
      expect(await Promise.all(uploads)).toEqual(uploads.map(() => 8 * MIB));
      // A seventh would leave less than a third of that for other functions.
      expect(most).toBe(6);
    });
  });

  it('is sent once although the handler has no room for it at first', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Length, ({ length }) => world.sleep(3_000).then(() => length));
      const length = caller.functions.caller(Length);
      const request = new Uint8Array(8 * MIB);
      await Promise.all(Array.from({ length: 9 }, () => length(request)));
      expect(world.stats.bytes).toBeLessThan(10 * request.length);
    });
  });

  it('is refused at its first part if the queue of the handler is full', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      const limits = { maxConcurrent: 1, maxQueued: 0 };
      const run = ({ length }: Uint8Array) => world.sleep(1_000).then(() => length);
      const full = handler.functions.handler(Length, run, limits);
      const length = caller.functions.caller(Length);
      const request = new Uint8Array(15 * MIB);
      const calls = [length(new Uint8Array(1)), length(request)];
      await world.until(() => full.stats.refused > 0);
      expect(world.stats.bytes).toBeLessThan(MIB);
      expect(await Promise.all(calls)).toEqual([1, request.length]);
      expect(world.stats.bytes).toBeLessThan(2 * request.length);
    });
  });

  it('takes the place of a call of a node that has filled the queue of the handler', async () => {
    await inWorld({ seed: 1 }, async (world) => {
      const { caller, greedy, handler } = await startNodes(world, 'caller', 'greedy', 'handler');
      const run = ({ length }: Uint8Array) => world.sleep(1_000).then(() => length);
      const full = handler.functions.handler(Length, run, { maxConcurrent: 1, maxQueued: 2 });
      const small = greedy.functions.caller(Length);
      const calls = [1, 2, 3].map((length) => small(new Uint8Array(length)));
      await world.until(() => full.stats.queued === 2);
      await Promise.all([...calls, caller.functions.caller(Length)(new Uint8Array(MIB))]);
      expect(full.callers).toContainEqual(
        expect.objectContaining({ peer: caller.transport.local.peerId, refused: 0 }),
      );
    });
  });

  it.each(['request', 'response'])(
    'that is one of the first %ss on an overloaded link arrives in time',
    async (side) => {
      await inWorld({ seed: 1, network: { bytesPerSecond: MIB } }, async (world) => {
        const { caller, handler } = await startNodes(world, 'caller', 'handler');
        const large = new Uint8Array(MIB);
        handler.functions.handler(Blob, () => large);
        handler.functions.handler(Length, ({ length }) => length);
        const blob = caller.functions.caller(Blob, { timeoutMs: 10_000 });
        const length = caller.functions.caller(Length, { timeoutMs: 10_000 });
        const call = (): Promise<unknown> => (side === 'request' ? length(large) : blob(MIB));
        const calls = await Promise.allSettled(Array.from({ length: 20 }, call));
        expect(calls.filter(({ status }) => status === 'fulfilled')).toHaveLength(8);
        // The calls that have timed out do not hold up later ones.
        await Promise.all(Array.from({ length: 6 }, call));
      });
    },
  );

  it('of 100 KB arrives in time if it is one of the first on an overloaded link', () =>
    inWorld({ seed: 1, network: { bytesPerSecond: MIB } }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Length, ({ length }) => length);
      const length = caller.functions.caller(Length, { timeoutMs: 5_000 });
      const calls = await Promise.allSettled(
        Array.from({ length: 100 }, () => length(new Uint8Array(100_000))),
      );
      expect(calls.filter(({ status }) => status === 'fulfilled').length).toBeGreaterThan(40);
    }));

  it('of more than 16 MiB fails its call only', async () => {
    await inWorld({ seed: 2 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      const seen: string[] = [];
      handler.functions.handler(Blob, (length) => new Uint8Array(length), {
        onError: ({ message }) => seen.push(message),
      });
      const blob = caller.functions.caller(Blob);
      await expect(blob(17 * MIB)).rejects.toMatchObject({
        code: 'ERR_CALL_FAILED',
        outcome: 'ran',
        message: expect.stringMatching(/the response is invalid: .* at most \d+ are allowed/),
      });
      expect(seen).toHaveLength(1);
      await expect(caller.functions.caller(Length)(new Uint8Array(17 * MIB))).rejects.toMatchObject({
        code: 'ERR_CALL_INVALID',
        outcome: 'notStarted',
      });
      expect((await blob(1)).length).toBe(1);
    });
  });
});

describe('a stream with a slow reader', () => {
  // 14,564 messages of 1 byte use up the credit of a stream exactly.
  it.each([
    [14_564, 1],
    [10, 200_000],
    [5, 1_000_000],
  ])('carries %i messages of %i bytes in both directions, and waits for the reader', async (count, size) => {
    await inWorld({ seed: 5 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      let sent = 0;
      let ahead = 0;
      const messages = function* (): Generator<Uint8Array> {
        for (sent = 0; sent < count; sent++) yield new Uint8Array(size);
      };
      const read = async (received: AsyncIterable<Uint8Array>): Promise<number> => {
        let bytes = 0;
        let messagesRead = 0;
        await world.sleep(1_000);
        for await (const { length } of received) {
          if (messagesRead % Math.ceil(count / 10) === 0) await world.sleep(1_000);
          ahead = Math.max(ahead, sent - ++messagesRead);
          bytes += length;
        }
        return bytes;
      };
      handler.functions.handler(Up, read);
      handler.functions.handler(Down, messages);
      expect(await caller.functions.caller(Up)(messages())).toBe(count * size);
      expect(await read(caller.functions.caller(Down)(0))).toBe(count * size);
      expect(ahead).toBeLessThanOrEqual(Math.ceil((256 * 1024) / (size + 16)) + 2);
    });
  });
});

describe('a declared error', () => {
  it('with too much data reaches the caller as a reference, and other calls continue', async () => {
    await inWorld({ seed: 3 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      const refuse = (length: number): never => {
        throw Picky.error('refused', { why: 'x'.repeat(length) }, 'y'.repeat(length));
      };
      handler.functions.handler(Picky, refuse, { onError: () => {} });
      const picky = caller.functions.caller(Picky);
      await expect(picky(200_000)).rejects.toMatchObject({ code: 'ERR_CALL_FAILED' });
      await expect(picky(10_000)).rejects.toMatchObject({
        reason: 'refused',
        data: { why: 'x'.repeat(10_000) },
        message: 'y'.repeat(2_000),
      });
    });
  });
});

describe('the link to a handler', () => {
  it('is closed after a minute without calls, and opened again by the next one', async () => {
    await inWorld({ seed: 4 }, async (world) => {
      const { caller, handler } = await startNodes(world, 'caller', 'handler');
      handler.functions.handler(Length, ({ length }) => length);
      const length = caller.functions.caller(Length);
      await length(new Uint8Array(1));
      await length(new Uint8Array(1));
      expect(linksOf(caller)).toBe(1);
      await world.until(() => linksOf(caller) + linksOf(handler) === 0, { withinMs: 180_000 });
      expect(await length(new Uint8Array(2))).toBe(2);
    });
  });
});

it('sends a request as it was at the call, although its schema is asynchronous and the program reuses it', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { node } = await startNodes(world, 'node');
    const request = z.object({ n: z.number() }).refine(async () => true);
    const Echo = fn('echo', { request, response: z.number() });
    node.functions.handler(Echo, ({ n }) => n);
    const echo = node.functions.caller(Echo);
    const reused = { n: 0 };
    expect(await Promise.all([1, 2].map((n) => echo(Object.assign(reused, { n }))))).toEqual([1, 2]);
  });
});

it('calls with streams share a link that other calls do not use, so that these do not wait for streamed messages', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { caller, handler } = await startNodes(world, 'caller', 'handler');
    const message = new Uint8Array(1);
    handler.functions.handler(Down, () => [message]);
    handler.functions.handler(Up, async (messages) => (await Array.fromAsync(messages)).length);
    handler.functions.handler(Length, ({ length }) => length);
    await Array.fromAsync(caller.functions.caller(Down)(0));
    await caller.functions.caller(Up)([message]);
    expect(linksOf(caller)).toBe(1);
    await caller.functions.caller(Length)(message);
    expect(linksOf(caller)).toBe(2);
    await world.until(() => linksOf(caller) === 0, { withinMs: 180_000 });
  });
});

it('a distant call receives at least 200 KB of responses in each round trip', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const { caller, handler } = await startNodes(world, 'caller', 'handler');
    world.faults.slow(caller.host, handler.host, { latencyMs: 100, bytesPerSecond: 12_500_000 });
    handler.functions.handler(Down, async function* (count) {
      for (let sent = 0; sent < count; sent++) yield new Uint8Array(16_000);
    });
    const responses = caller.functions.caller(Down)(1_250);
    await responses.next();
    const startMs = world.runtime.now();
    await Array.fromAsync(responses);
    expect((world.runtime.now() - startMs) / 200).toBeLessThan(100);
  });
});
