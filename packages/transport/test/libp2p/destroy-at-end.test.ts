import { once } from 'node:events';
import { Duplex } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { destroyAtEnd } from '../../src/libp2p/destroy-at-end.ts';

it('sockets that their peers end together are all destroyed, but only a few in each turn of the event loop', async () => {
  const create = (): Duplex => new Duplex({ allowHalfOpen: false, read() {} }).resume();
  const sockets = Array.from({ length: 500 }, create);
  const closed = Promise.all(sockets.map((socket) => once(socket, 'close')));
  for (const socket of sockets) destroyAtEnd(socket);
  for (const socket of sockets) socket.push(null);
  await setImmediate();
  expect(sockets.filter(({ destroyed }) => destroyed).length).toBeLessThan(100);
  await closed;
});
