import { once } from 'node:events';
import { setImmediate as turn } from 'node:timers/promises';
import { AbstractMessageStream, type SendResult } from '@libp2p/utils';
import type { Uint8ArrayList } from 'uint8arraylist';
import { expect, it } from 'vitest';
import { ConnectionDuplex } from '../../../src/libp2p/tls/connection-duplex.ts';

/** A connection that is full after each message of two bytes. */
class NarrowConnection extends AbstractMessageStream {
  readonly sent: number[] = [];
  isPaused = false;

  constructor() {
    const log = Object.assign(() => {}, { trace() {}, error() {} });
    super({ log: log as never, maxMessageSize: 2 });
  }

  override sendData(data: Uint8ArrayList): SendResult {
    this.sent.push(...data.subarray());
    return { sentBytes: data.byteLength, canSendMore: false };
  }

  async drain(): Promise<void> {
    this.safeDispatchEvent('drain');
    await turn();
  }

  override sendPause(): void {
    this.isPaused = true;
  }

  override sendResume(): void {
    this.isPaused = false;
  }

  override sendReset(): void {}

  override async close(): Promise<void> {
    this.onTransportClosed();
  }
}

it('finishes a write only when the connection has sent all of it, and receives data meanwhile', async () => {
  const connection = new NarrowConnection();
  const duplex = new ConnectionDuplex(connection);
  const received: number[] = [];
  duplex.on('data', (bytes: Uint8Array) => received.push(...bytes));
  duplex.write(Uint8Array.of(1, 2, 3, 4));
  connection.onData(Uint8Array.of(9));
  await connection.drain();
  expect([duplex.writableLength, received]).toEqual([4, [9]]);
  await connection.drain();
  expect([duplex.writableLength, connection.sent]).toEqual([0, [1, 2, 3, 4]]);
});

it('pauses the connection until its received data is read', () => {
  const connection = new NarrowConnection();
  const duplex = new ConnectionDuplex(connection);
  connection.onData(new Uint8Array(duplex.readableHighWaterMark));
  expect(connection.isPaused).toBe(true);
  expect(duplex.read()).toHaveLength(duplex.readableHighWaterMark);
  expect(connection.isPaused).toBe(false);
});

it('causes no uncaught error if the connection is aborted before TLS uses it', async () => {
  const connection = new NarrowConnection();
  const duplex = new ConnectionDuplex(connection);
  connection.abort(new Error('reset'));
  await turn();
  expect(duplex.closed).toBe(true);
});

it('fails a waiting write when the connection is aborted', async () => {
  const connection = new NarrowConnection();
  const duplex = new ConnectionDuplex(connection);
  const written = new Promise((resolve) => duplex.write(Uint8Array.of(1, 2, 3), resolve));
  const error = new Error('reset');
  connection.abort(error);
  expect(await Promise.all([written, once(duplex, 'error')])).toEqual([error, [error]]);
});
