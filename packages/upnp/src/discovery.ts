import { createSocket } from 'node:dgram';
import { on, once } from 'node:events';
import type { PortForwarderOptions } from '@mosaik/transport';
import { parseUrl } from './url.ts';

const MULTICAST = '239.255.255.250';
const PORT = 1900;
/** Routers answer within this time, in seconds. */
const ANSWER_SECONDS = 2;
/** Interval between searches, because messages can be lost. */
const REPEAT_MS = 1_000;
const TIMEOUT_MS = 5_000;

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
 * Searches for a router on the local network. Returns the address of its description.
 *
 * Any host can answer. An answer is ignored if it leads to another host, because nodes could otherwise be made to send requests to any server.
 */
export async function findRouter({ runtime, signal }: PortForwarderOptions): Promise<string> {
  const socket = createSocket('udp4');
  const search = (): void => socket.send(SEARCH, PORT, MULTICAST);
  const ending = new AbortController();
  const timers = [
    runtime.setTimer(REPEAT_MS, search),
    runtime.setTimer(TIMEOUT_MS, () => ending.abort(new Error('no router has answered'))),
  ];
  const until = { signal: AbortSignal.any([signal, ending.signal]) };
  try {
    socket.bind(0);
    await once(socket, 'listening', until);
    const answers = on(socket, 'message', until);
    search();
    for await (const [message, { address }] of answers) {
      const location = locationIn(`${message}`);
      if (location !== undefined && parseUrl(location)?.hostname === address) return location;
    }
    throw new Error('the socket was closed');
  } catch (error) {
    throw ending.signal.aborted ? ending.signal.reason : error;
  } finally {
    for (const timer of timers) timer.cancel();
    socket.close();
  }
}

function locationIn(answer: string): string | undefined {
  return /^location:(.*)$/im.exec(answer)?.[1]?.trim();
}
