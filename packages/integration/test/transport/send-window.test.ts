import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { systemRuntime, yieldNow } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { addressOf, startNode } from '../support/nodes.ts';
import { Hold } from '../support/protocols.ts';
import { until } from '../support/wait.ts';

const KIB = 1024;
const LINKS = 6;

/** Opens links through a proxy that then holds back all answers, as a path does whose queue is long. */
async function openLinks(stack: AsyncDisposableStack, encryption: 'tls' | 'noise') {
  const reader = stack.use(await startNode({ secretKey: 'reader', encryption: [encryption] }));
  const writer = stack.use(await startNode({ secretKey: 'writer', encryption: [encryption], listen: [] }));
  let answers: Socket | undefined;
  const proxy = createServer((socket) => {
    answers = connect(Number(/tcp\/(\d+)/.exec(addressOf(reader))?.[1]), '127.0.0.1').on('error', () => {});
    socket
      .on('error', () => {})
      .pipe(answers)
      .pipe(socket);
  });
  stack.defer(() => void proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const received: { readonly messages: Uint8Array[]; bytes(): number }[] = [];
  stack.use(
    reader.accept(Hold, async (link) => {
      const messages: Uint8Array[] = [];
      received.push({ messages, bytes: () => link.stats.receivedBytes });
      for await (const message of link) messages.push(message);
    }),
  );
  await writer.connect(`/ip4/127.0.0.1/tcp/${(proxy.address() as AddressInfo).port}`);
  const links: Link<Uint8Array>[] = [];
  while (links.length <= LINKS) links.push(await writer.open(reader.local.peerId, Hold));
  answers?.pause();
  const [quiet, ...busy] = links;
  /** Sends a small message, and returns how many bytes have arrived before it. */
  const bytesBeforeSmallMessage = async (): Promise<number> => {
    await quiet?.send(Uint8Array.of(1));
    await until('the small message has arrived', 3_000, () => received[0]?.messages.length === 1);
    return received.reduce((sum, { bytes }) => sum + bytes(), 0);
  };
  return { writer, busy, received, bytesBeforeSmallMessage, resume: () => answers?.resume() };
}

describe.each(['tls', 'noise'] as const)('on a slow connection with %s', (encryption) => {
  it.each([
    { bytes: 100 * KIB, count: 2 },
    { bytes: 2 * KIB, count: 100 },
  ])(
    'a small message overtakes those of $bytes bytes on busy links, which then arrive intact',
    async ({ bytes, count }) => {
      await using stack = new AsyncDisposableStack();
      const { busy, received, bytesBeforeSmallMessage, resume } = await openLinks(stack, encryption);
      const sent = Array.from({ length: count }, () => randomBytes(bytes));
      for (const message of sent) {
        for (const link of busy) await link.send(message);
        await yieldNow(systemRuntime);
      }
      expect(await bytesBeforeSmallMessage()).toBeLessThan((41 + 8 * LINKS) * KIB);
      expect(busy.map(({ stats }) => stats.isWaitingForTurn)).not.toContain(false);
      resume();
      await Promise.all(busy.map((link) => link.close()));
      const isIntact = received
        .slice(1)
        .map(({ messages }) => Buffer.concat(messages).equals(Buffer.concat(sent)));
      expect(isIntact).toEqual(busy.map(() => true));
    },
  );

  it('flushed() rejects if the link is aborted while a frame waits, and resolves if it is closed', async () => {
    await using stack = new AsyncDisposableStack();
    const { busy, bytesBeforeSmallMessage, resume } = await openLinks(stack, encryption);
    const [aborted, closed] = busy as [Link<Uint8Array>, Link<Uint8Array>];
    await Promise.all([aborted.send(new Uint8Array(60 * KIB)), closed.send(new Uint8Array(100 * KIB))]);
    const flushes = Promise.allSettled([aborted.flushed(), closed.flushed()]);
    await bytesBeforeSmallMessage();
    aborted.abort('test');
    resume();
    await closed.close();
    expect((await flushes).map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
  });

  it('a link reports little room, and sends a message of that size in one turn', async () => {
    await using stack = new AsyncDisposableStack();
    const { busy, received, resume } = await openLinks(stack, encryption);
    const [first, second] = busy as [Link<Uint8Array>, Link<Uint8Array>];
    await first.send(new Uint8Array(20 * KIB));
    await first.flushed();
    await first.send(new Uint8Array(4 * KIB));
    await first.flushed();
    expect(second.roomBytes).toBe(8 * KIB);
    // The window has no room for a second turn.
    await second.send(new Uint8Array(second.roomBytes));
    await until('the message has arrived', 3_000, () => received[2]?.messages.length === 1);
    resume();
  });

  it('a closing node sends the data that waits for the send window', async () => {
    await using stack = new AsyncDisposableStack();
    const { writer, busy, received, resume } = await openLinks(stack, encryption);
    await busy[0]?.send(new Uint8Array(200 * KIB));
    const closed = writer.close();
    await until('the message has arrived', 3_000, () => received[1]?.messages.length === 1);
    resume();
    await closed;
  });

  it('flushed() waits for the rest of a frame that waits for the send window', async () => {
    await using stack = new AsyncDisposableStack();
    const { busy, bytesBeforeSmallMessage, resume } = await openLinks(stack, encryption);
    await busy[0]?.send(new Uint8Array(60 * KIB));
    const flushed = busy[0]?.flushed().then(() => 'flushed');
    expect(await Promise.race([flushed, bytesBeforeSmallMessage()])).not.toBe('flushed');
    resume();
    await flushed;
  });
});
