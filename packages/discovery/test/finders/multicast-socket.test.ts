import { createSocket } from 'node:dgram';
import { expect, it, vi } from 'vitest';
import { dropLargeMessages } from '../../src/platform/node/multicast-socket.ts';

it.each([
  ['65,535 answers', '00002f000000ffffff010200', 280, false],
  ['two additional records', '000084000000000100000002', 280, false],
  ['60 KB', '000084000000000100000001', 60_000, false],
  ['a part of a header', '000084', 3, false],
  ['one answer and one additional record', '000084000000000100000001', 1_500, true],
])('passes or drops a datagram with %s', async (_, header, length, isPassed) => {
  await using socket = createSocket('udp4');
  const decode = vi.fn();
  dropLargeMessages(socket.on('message', decode));
  socket.emit('message', Buffer.concat([Buffer.from(header, 'hex')], length), {
    address: '127.0.0.1',
    family: 'IPv4',
    port: 5353,
    size: length,
  });
  expect(decode.mock.calls.length > 0).toBe(isPassed);
});
