import { createSocket } from 'node:dgram';
import { onAbort, Queue } from '@mosaik/primitives';
import type { PortForwarderOptions } from '@mosaik/transport';
import { parseUrl } from './url.ts';

const MULTICAST = '239.255.255.250';
const PORT = 1900;
/** Routers answer within this time, in seconds. */
const ANSWER_SECONDS = 2;
/** Interval between searches, because messages can be lost. */
const REPEAT_MS = 1_000;
const TIMEOUT_MS = 5_000;
export const MAX_DEVICES = 8;

const SEARCH = [
  'M-SEARCH * HTTP/1.1',
  `HOST: ${MULTICAST}:${PORT}`,
  'MAN: "ssdp:discover"',
  `MX: ${ANSWER_SECONDS}`,
  // Version 2 answers, too.
  'ST: urn:schemas-upnp-org:device:InternetGatewayDevice:1',
  '\r\n',
].join('\r\n');

/**
 * Searches for routers on the local network. Yields the addresses of their descriptions, and throws if there is none.
 *
 * Any host can answer. An answer is ignored if it leads to another host, because nodes could otherwise be made to send requests to any server.
 */
export async function* findRouters({ runtime, signal }: PortForwarderOptions): AsyncGenerator<string> {
  signal.throwIfAborted();
  const seen = new Set<string>();
  const found = new Queue<string>();
  let failure = new Error('no router has answered');
  const socket = createSocket('udp4');
  socket.on('message', (message, { address }) => {
    const location = locationIn(`${message}`) ?? '';
    if (seen.size >= MAX_DEVICES || seen.has(location) || parseUrl(location)?.hostname !== address) return;
    seen.add(location);
    found.tryPush(location);
  });
  socket.on('error', (error) => {
    failure = error;
    found.close();
  });
  const search = (): void => socket.send(SEARCH, PORT, MULTICAST);
  const timers = [runtime.setTimer(REPEAT_MS, search), runtime.setTimer(TIMEOUT_MS, () => found.close())];
  const unsubscribe = onAbort(signal, () => found.close());
  try {
    socket.bind(0, search);
    yield* found;
    signal.throwIfAborted();
    if (seen.size === 0) throw failure;
  } finally {
    unsubscribe();
    for (const timer of timers) timer.cancel();
    socket.close();
  }
}

function locationIn(answer: string): string | undefined {
  return /^location:(.*)$/im.exec(answer)?.[1]?.trim();
}
