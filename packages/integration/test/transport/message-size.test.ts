import { expect, it, onTestFinished, vi } from 'vitest';
import { addressOf, startNode } from '../support/nodes.ts';
import { Hold } from '../support/protocols.ts';

const KIB = 1024;

it('TLS over a WebSocket sends small messages until the path has proved to be fast', async () => {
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

  const bulk = await writer.open(reader.local.peerId, Hold);
  for (let count = 0; count < 1_000 && largestBytes() < 32 * KIB; count++)
    await bulk.send(new Uint8Array(256 * KIB));
  expect(largestBytes()).toBeGreaterThanOrEqual(32 * KIB);
});
