import { expect, it, onTestFinished, vi } from 'vitest';
import { addressOf, startNode } from '../support/nodes.ts';
import { Hold } from '../support/protocols.ts';

const KIB = 1024;
/** The content type and the authentication tag. */
const RECORD_OVERHEAD_BYTES = 17;

/** Returns the lengths in the headers of consecutive TLS records (RFC 8446 §5.2). */
function recordSizes(bytes: Buffer): number[] {
  if (bytes.length === 0) return [];
  const size = bytes.readUInt16BE(3);
  return [size, ...recordSizes(bytes.subarray(5 + size))];
}

it('TLS over a WebSocket sends short records, and small messages until the path has proved to be fast', async () => {
  await using reader = await startNode({ secretKey: 'reader', listen: ['/ip4/127.0.0.1/tcp/0/ws'] });
  await using writer = await startNode({ secretKey: 'writer', listen: [], encryption: ['tls'] });
  using _ = reader.accept(Hold, async (link) => {
    for await (const _ of link);
  });
  await writer.connect(addressOf(reader));
  const link = await writer.open(reader.local.peerId, Hold);
  const send = vi.spyOn(WebSocket.prototype, 'send');
  onTestFinished(() => send.mockRestore());
  const largestBytes = (): number =>
    Math.max(...send.mock.calls.map(([data]) => (data as Uint8Array).length));

  await link.send(new Uint8Array(30 * KIB));
  await link.close();
  expect(largestBytes()).toBe(4 * KIB);
  const records = recordSizes(Buffer.concat(send.mock.calls.map(([data]) => data as Uint8Array)));
  expect(Math.max(...records)).toBe(4 * KIB + RECORD_OVERHEAD_BYTES);

  const bulk = await writer.open(reader.local.peerId, Hold);
  for (let count = 0; count < 1_000 && largestBytes() < 32 * KIB; count++)
    await bulk.send(new Uint8Array(256 * KIB));
  expect(largestBytes()).toBeGreaterThanOrEqual(32 * KIB);
});

it('a listener sends a full frame of Noise in one message of a WebSocket', async () => {
  using send = vi.spyOn(WebSocket.prototype, 'send');
  await using writer = await startNode({ secretKey: 'writer', listen: ['/ip4/127.0.0.1/tcp/0/ws'] });
  await using reader = await startNode({ secretKey: 'reader', listen: [], encryption: ['noise'] });
  using _ = reader.accept(Hold, async (link) => {
    for await (const _ of link);
  });
  await reader.connect(addressOf(writer));
  let largestBytes = 0;
  (send.mock.contexts[0] as WebSocket).addEventListener('message', ({ data }) => {
    largestBytes = Math.max(largestBytes, (data as ArrayBuffer).byteLength);
  });

  const link = await writer.open(reader.local.peerId, Hold);
  for (let count = 0; count < 1_000 && largestBytes < 64 * KIB; count++)
    await link.send(new Uint8Array(256 * KIB));
  expect(largestBytes).toBe(65_537);
});
