import { AbortedError, sleep } from '@mosaik/primitives';
import { type Link, LinkEndedError, TooManyWaitingError } from '@mosaik/transport';
import { expect } from 'vitest';
import type { TransportEnvironment } from './environment.ts';
import { linked, type Numbered, Numbers, next, openLink, type Suite, until } from './kit.ts';

const DEFAULT_HELD_BYTES_MAX = 4 * 1024 * 1024;
const text = 'x'.repeat(10_000);

/** Sends until the link has been full for some time. Returns the number of messages. */
async function fill(environment: TransportEnvironment, link: Link<Numbered>): Promise<number> {
  let sent = 0;
  for (let failedAttempts = 0; failedAttempts < 20;) {
    if (link.trySend({ n: sent, text })) {
      sent++;
      failedAttempts = 0;
    } else {
      failedAttempts++;
      await sleep(environment.runtime, 10);
    }
    if (sent > 100_000) throw new Error('a link takes messages without end while nobody reads');
  }
  return sent;
}

/** Tests of backpressure: a reader that does not read stops its sender, but no other link. */
export function flowTests(suite: Suite): void {
  stopTests(suite);
  waitingTests(suite);
}

/** Tests of full links. */
function stopTests({ test, setup }: Suite): void {
  const heldBytesMax = setup.heldBytesMax ?? DEFAULT_HELD_BYTES_MAX;

  test('buffers a limited number of bytes for a reader that does not read', async (environment) => {
    const { near } = await linked(environment);
    await fill(environment, near);
    expect(near.stats.sentBytes).toBeLessThan(heldBytesMax);
    expect(near.stats.unsentBytes).toBeLessThan(2 * Numbers.sendBufferBytes);
  });

  test('continues in order and without loss once the reader reads', async (environment) => {
    const { near, far } = await linked(environment);
    const sent = await fill(environment, near);
    const sending = near.send({ n: sent, text });
    for (let n = 0; n <= sent; n++) expect((await next(far)).n).toBe(n);
    await sending;
  });

  test('trySend returns false if the buffer is full, and sends nothing', async (environment) => {
    const { near, far } = await linked(environment);
    const sent = await fill(environment, near);
    expect(near.trySend({ n: -1, text })).toBe(false);
    const closing = near.close();
    let last = -2;
    for await (const message of far) last = message.n;
    await closing;
    expect(last).toBe(sent - 1);
  });
}

/** Tests of waiting sends. */
function waitingTests({ test }: Suite): void {
  test('a waiting send can be aborted, and sends nothing', async (environment) => {
    const { near, far } = await linked(environment);
    const sent = await fill(environment, near);
    const abort = new AbortController();
    const waiting = near.send({ n: -1, text }, { signal: abort.signal });
    abort.abort();
    await expect(waiting).rejects.toBeInstanceOf(AbortedError);
    const after = near.send({ n: sent, text });
    for (let n = 0; n <= sent; n++) expect((await next(far)).n).toBe(n);
    await after;
  });

  test('rejects a send with an aborted signal', async (environment) => {
    const { near, far } = await linked(environment);
    await expect(near.send({ n: 1 }, { signal: AbortSignal.abort() })).rejects.toBeInstanceOf(AbortedError);
    await near.send({ n: 2 });
    expect(await next(far)).toEqual({ n: 2 });
  });

  test('limits the number of waiting sends', async (environment) => {
    const { near } = await linked(environment);
    const sent = await fill(environment, near);
    const outcomes = Array.from({ length: 1_500 }, (_, index) =>
      near.send({ n: sent + index, text }).then(
        () => undefined,
        (error: unknown) => error,
      ),
    );
    near.abort();
    const errors = await Promise.all(outcomes);
    expect(errors.filter((error) => error instanceof TooManyWaitingError).length).toBeGreaterThan(0);
    expect(errors.every((error) => error === undefined || error instanceof Error)).toBe(true);
  });

  test('rejects waiting sends when the link ends', async (environment) => {
    const { near, far } = await linked(environment);
    const sent = await fill(environment, near);
    const waiting = expect(near.send({ n: sent, text })).rejects.toBeInstanceOf(LinkEndedError);
    const flushing = expect(near.flushed()).rejects.toBeInstanceOf(LinkEndedError);
    far.abort('enough');
    await waiting;
    await flushing;
  });

  test('does not delay other links between the same nodes', async (environment) => {
    const { a, b, near } = await linked(environment);
    await fill(environment, near);
    const other = await openLink({ a, b }, Numbers);
    await other.near.send({ n: 1 });
    expect(await next(other.far)).toEqual({ n: 1 });
    await other.far.send({ n: 2 });
    expect(await next(other.near)).toEqual({ n: 2 });
  });

  test('reports when all messages have been passed to the connection', async (environment) => {
    const { near, far } = await linked(environment);
    let read = 0;
    const reading = (async () => {
      for await (const _ of far) read++;
    })();
    for (let n = 0; n < 100; n++) await near.send({ n, text });
    await near.flushed();
    expect(near.stats.unsentBytes).toBe(0);
    await until(environment, 'all has arrived', () => read === 100);
    await near.close();
    await reading;
  });
}
