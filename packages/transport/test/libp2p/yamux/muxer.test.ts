import type { Connection, Stream, StreamMessageEvent, StreamMuxer } from '@libp2p/interface';
import { multiaddrConnectionPair } from '@libp2p/utils';
import { yamux } from '@libp2p/yamux';
import { Uint8ArrayList } from 'uint8arraylist';
import { describe, expect, it } from 'vitest';
import { FlowControl } from '../../../src/adapter/flow-control.ts';
import { DATA, encodeFrame } from '../../../src/libp2p/yamux/frames.ts';
import {
  controlWindow,
  createMuxers,
  type DirectSource,
  sendChunks,
  sendPing,
} from '../../../src/libp2p/yamux/muxer.ts';
import { UNSENT_CONTROLS_MAX } from '../../../src/libp2p/yamux/unsent-controls.ts';
import { freeWhenSent } from '../../../src/link/buffer-lease.ts';
import { manualRuntime } from '../../kit/manual-runtime.ts';

const WINDOW_BYTES = 256 * 1024;
const OPTIONS = { enableKeepAlive: false, streamOptions: { maxStreamWindowSize: WINDOW_BYTES } };

function next<T extends Event>(target: EventTarget, type: string): Promise<T> {
  return new Promise((resolve) =>
    target.addEventListener(type, (event) => resolve(event as T), { once: true }),
  );
}

/** Connects a stream of our muxer with one of libp2p's unchanged Yamux. Both have exchanged their opening flags. */
async function connect() {
  const [ourConnection, theirConnection] = multiaddrConnectionPair({ delay: 0 });
  const muxer = createMuxers(OPTIONS)().createStreamMuxer(ourConnection);
  const other: StreamMuxer = yamux(OPTIONS)().createStreamMuxer(theirConnection);
  const accepted = next<CustomEvent<Stream>>(other, 'stream');
  const ours = await muxer.createStream();
  const theirs = (await accepted).detail;
  const greeted = next(ours, 'message');
  theirs.send(Uint8Array.of(0));
  await greeted;
  return { ours, theirs, ourConnection, theirConnection };
}

/** Resolves with all data when the stream has ended. */
async function readAll(stream: Stream): Promise<Buffer> {
  const received = new Uint8ArrayList();
  stream.addEventListener('message', ({ data }) => received.append(data));
  await next(stream, 'end');
  return Buffer.from(received.subarray());
}

function bytesOf(length: number, seed: number): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => (index + seed) % 251);
}

describe('the muxer', () => {
  const LENGTHS = [1, 4_084, 4_085, 65_507, 100, 3 * WINDOW_BYTES, 17, 65_507, 1];
  const parts = LENGTHS.map(bytesOf);

  it('sends data of all sizes in order, also beyond the window', async () => {
    const { ours, theirs } = await connect();
    const received = readAll(theirs);
    for (const part of parts) sendChunks(ours, [part.subarray(0, 1), part.subarray(1)], part.length);
    await ours.close();
    expect((await received).equals(Buffer.concat(parts))).toBe(true);
  });

  it('keeps the order of data that arrives before, during and after a pause', async () => {
    const { ours, theirs } = await connect();
    const received = readAll(ours);
    ours.addEventListener('message', () => ours.pause(), { once: true });
    for (const part of parts) theirs.send(part);
    await expect.poll(() => ours.readBufferLength).toBeGreaterThan(0);
    ours.resume();
    await theirs.close();
    expect((await received).equals(Buffer.concat(parts))).toBe(true);
  });

  it('keeps data for a paused stream although the connection reuses its read buffer', async () => {
    const { ours, ourConnection } = await connect();
    const received: number[] = [];
    (ours as DirectSource).onBytes = (bytes) => received.push(...bytes);
    ours.addEventListener('message', ({ data }) => received.push(...data.subarray()));
    const arrive = (byte: number): void => {
      const header = { type: DATA, flag: 0, streamID: Number(ours.id), length: 1 };
      const frame = Buffer.from(encodeFrame(header, [Uint8Array.of(byte)]).subarray());
      (ourConnection as DirectSource).onBytes?.(frame);
      frame.fill(0xee);
    };
    arrive(1);
    ours.pause();
    arrive(2);
    expect(received).toEqual([1]);
    ours.resume();
    arrive(3);
    expect(received).toEqual([1, 2, 3]);
  });

  it('keeps many tiny frames for a paused stream in few chunks', async () => {
    const { ours, ourConnection } = await connect();
    const sent = bytesOf(20_000, 1);
    const header = { type: DATA, flag: 0, streamID: Number(ours.id), length: 1 };
    ours.pause();
    for (const byte of sent)
      (ourConnection as DirectSource).onBytes?.(encodeFrame(header, [Uint8Array.of(byte)]).subarray());
    const received = next<StreamMessageEvent>(ours, 'message');
    ours.resume();
    const chunks = [...((await received).data as Uint8ArrayList)];
    expect(chunks.length).toBeLessThan(100);
    expect(Buffer.concat(chunks).equals(sent)).toBe(true);
  });

  it.each([
    {
      title: 'aborts a connection whose peer reads no answers to its pings',
      isFull: true,
      status: 'aborted',
    },
    { title: 'keeps a connection whose peer reads the answers to its pings', isFull: false, status: 'open' },
  ])('$title', async ({ isFull, status }) => {
    const { ourConnection } = await connect();
    Object.assign(ourConnection, {
      sendData: ({ byteLength }: Uint8ArrayList) => ({ sentBytes: byteLength, canSendMore: !isFull }),
    });
    const ping = Uint8Array.of(0, 2, 0, 1, 0, 0, 0, 0, 0, 0, 0, 1);
    for (let count = 0; count < UNSENT_CONTROLS_MAX + 2; count++)
      (ourConnection as DirectSource).onBytes?.(ping);
    expect(ourConnection.status).toBe(status);
  });

  it('aborts the connection instead of throwing when it directly receives an invalid frame', async () => {
    const { ours, ourConnection } = await connect();
    (ourConnection as DirectSource).onBytes?.(new Uint8Array(12).fill(0xee));
    expect([ourConnection.status, ours.status]).toEqual(['aborted', 'aborted']);
  });

  it.each([
    ['the time of the same muxer', createMuxers(OPTIONS, { now: () => 2 ** 32 + 7.5 }), 7],
    ['a constant from an unchanged Yamux', yamux(OPTIONS), 0xffff_ffff],
  ])('receives %s as the answer to a ping', async (_, other, expected) => {
    const [ourConnection, theirConnection] = multiaddrConnectionPair({ delay: 0 });
    const muxer = createMuxers(OPTIONS)().createStreamMuxer(ourConnection);
    other().createStreamMuxer(theirConnection);
    const answers: number[] = [];
    sendPing({ muxer } as unknown as Connection, (atMs) => answers.push(atMs) > 0);
    await expect.poll(() => answers).toEqual([expected]);
  });

  it('delivers data that arrives when it can no longer answer', async () => {
    const { ours, ourConnection } = await connect();
    const received = next<StreamMessageEvent>(ours, 'message');
    Object.assign(ourConnection, { writeStatus: 'closed' });
    const ping = encodeFrame({ type: 2, flag: 1, streamID: 0, length: 1 });
    const data = encodeFrame({ type: DATA, flag: 0, streamID: Number(ours.id), length: 1 }, [
      Uint8Array.of(7),
    ]);
    ourConnection.push(new Uint8ArrayList(ping, data));
    expect([...(await received).data.subarray()]).toEqual([7]);
  }, 2_000);

  it('closes its streams instead of throwing when the encryption refuses a frame', async () => {
    const { ours, ourConnection } = await connect();
    const closed = next(ours, 'close');
    const sendData = (): never => {
      throw new Error('the nonces are used up');
    };
    Object.assign(ourConnection, { sendData });
    expect(sendChunks(ours, [Uint8Array.of(1)], 1)).toBe(false);
    await closed;
  }, 2_000);

  it('releases the memory of a small frame that it has copied', async () => {
    const { ours, theirs } = await connect();
    const received = readAll(theirs);
    const leased = bytesOf(100, 1);
    freeWhenSent(leased);
    sendChunks(ours, [leased], leased.length);
    expect(leased).toHaveLength(0);
    await ours.close();
    expect((await received).equals(bytesOf(100, 1))).toBe(true);
  });

  it('sends leased data correctly if the window ends shortly after it', async () => {
    const { ours, theirs } = await connect();
    const received = readAll(theirs);
    const all = [bytesOf(WINDOW_BYTES - 200, 1), bytesOf(100, 2), bytesOf(5_000, 3)] as const;
    const expected = Buffer.concat(all);
    freeWhenSent(all[1]);
    theirs.pause();
    sendChunks(ours, all.slice(0, 1), all[0].length);
    await expect.poll(() => theirs.readBufferLength).toBe(all[0].length);
    sendChunks(ours, all.slice(1), 5_100);
    await expect.poll(() => theirs.readBufferLength).toBe(WINDOW_BYTES);
    theirs.resume();
    await ours.close();
    expect((await received).equals(expected)).toBe(true);
  });

  it('limits the messages on a stream of the peer until its protocol is negotiated', async () => {
    const [ourConnection, theirConnection] = multiaddrConnectionPair({ delay: 0 });
    const accepted = next<CustomEvent<Stream>>(
      createMuxers(OPTIONS)().createStreamMuxer(ourConnection),
      'stream',
    );
    await yamux(OPTIONS)().createStreamMuxer(theirConnection).createStream();
    const stream = (await accepted).detail;
    const answer = (): boolean => stream.send(Uint8Array.of(1));
    for (let count = 0; count < 4; count++) answer();
    expect(answer).toThrow('too many proposals');
    stream.protocol = '/test';
    expect(answer).not.toThrow();
  });

  it('ends the connection of a peer that exceeds the window', async () => {
    const { ours, ourConnection, theirConnection } = await connect();
    ours.pause();
    const length = WINDOW_BYTES + 1;
    const closed = next(ourConnection, 'close');
    theirConnection.send(
      encodeFrame({ type: DATA, flag: 0, streamID: Number(ours.id), length }, [bytesOf(length, 0)]),
    );
    await closed;
    expect(ourConnection.status).toBe('aborted');
  });
});

describe('the flow control of a real Yamux stream', () => {
  /** Returns a stream whose window is controlled, and a function that lets data arrive and returns the credit of the sender. */
  async function controlled() {
    const { ours, ourConnection } = await connect();
    const runtime = manualRuntime();
    const window = ours as unknown as { readonly recvWindow: number; readonly recvWindowCapacity: number };
    controlWindow(ours, new FlowControl({ runtime, rttMs: () => 1 }));
    (ours as DirectSource).onBytes = () => {};
    const arrive = (length: number): number => {
      const header = { type: DATA, flag: 0, streamID: Number(ours.id), length };
      (ourConnection as DirectSource).onBytes?.(encodeFrame(header, [new Uint8Array(length)]).subarray());
      return window.recvWindowCapacity;
    };
    return { ours, runtime, window, arrive };
  }

  it('grants more data before half of the window is used', async () => {
    const { runtime, arrive } = await controlled();
    await runtime.advance(100);
    expect(arrive(WINDOW_BYTES / 4)).toBeLessThan(WINDOW_BYTES);
    expect(arrive(WINDOW_BYTES / 8)).toBeGreaterThanOrEqual(WINDOW_BYTES - 1);
  });

  it('shows the progress of a slow reader', async () => {
    const { runtime, arrive } = await controlled();
    await runtime.advance(1_000);
    expect(arrive(20_000)).toBe(WINDOW_BYTES);
  });

  it('neither grants data nor changes the window while the stream is paused', async () => {
    const { ours, runtime, window, arrive } = await controlled();
    ours.addEventListener('message', () => {});
    ours.pause();
    await runtime.advance(10);
    expect(arrive(WINDOW_BYTES - 1)).toBe(0);
    expect(window.recvWindow).toBe(WINDOW_BYTES);
    ours.resume();
    expect(window.recvWindowCapacity).toBeGreaterThanOrEqual(WINDOW_BYTES);
  });
});
