import { createSocket as createUdpSocket, type Socket } from 'node:dgram';
import { networkInterfaces } from 'node:os';
import type { Address } from '@mosaik/transport';
import createSocket from 'multicast-dns';
import type { MulticastMessage, MulticastSocket } from '../../finders/multicast.ts';

/** Prefix of an address in a TXT record, as in the specification of multicast DNS for libp2p. */
const PREFIX = 'dnsaddr=';
/** Maximum length of a string in a TXT record, in bytes. */
const MAX_TEXT_BYTES = 255;
/** Maximum number of addresses in an answer, so that it fits into one packet. */
const MAX_ADDRESSES = 5;
const TTL_S = 120;
const MAX_MESSAGE_BYTES = 2_048;
const HEADER_BYTES = 12;
/** Positions of the numbers of questions, answers, authorities and additional records in the header. */
const COUNT_OFFSETS = [4, 6, 8, 10];

/**
 * Opens a socket for multicast DNS. Resolves when it is bound.
 *
 * @throws the error of the operating system when the port cannot be used.
 */
export async function openMulticastSocket(
  onMessage: (message: MulticastMessage) => void,
): Promise<MulticastSocket> {
  const udp = createUdpSocket({ type: 'udp4', reuseAddr: true });
  const socket = createSocket({ socket: udp });
  dropLargeMessages(udp);
  ignoreFailedUpdates(socket as typeof socket & { update(): void });
  const send = onAllInterfaces(udp);
  // An error without a listener would end the process. A failed bind is reported twice, and a network interface can be lost later.
  socket.on('error', () => {});
  await new Promise<void>((resolve, reject) => {
    socket.once('ready', resolve);
    socket.once('error', (error) => {
      socket.destroy();
      reject(error);
    });
  });
  socket.on('query', ({ questions = [] }) => {
    for (const { name, type } of questions) if (type === 'PTR') onMessage({ kind: 'query', service: name });
  });
  socket.on('response', ({ answers = [], additionals = [] }, { address: sender }) => {
    const service = answers.find(({ type }) => type === 'PTR')?.name;
    if (service === undefined) return;
    const texts = additionals.flatMap((record) => (record.type === 'TXT' ? [record.data].flat() : []));
    const addresses = texts
      .map(String)
      .filter((text) => text.startsWith(PREFIX))
      .map((text) => text.slice(PREFIX.length));
    onMessage({ kind: 'answer', service, addresses: reachable(addresses.slice(0, MAX_ADDRESSES), sender) });
  });
  return {
    query: (service) => send((done) => socket.query([{ name: service, type: 'PTR' }], done)),
    answer: (service, instance, addresses) => {
      const name = `${instance}.${service}`;
      const data = addresses
        .map((address) => `${PREFIX}${address}`)
        .filter((text) => Buffer.byteLength(text) <= MAX_TEXT_BYTES)
        .slice(0, MAX_ADDRESSES);
      send((done) =>
        socket.respond(
          {
            answers: [{ type: 'PTR', name: service, ttl: TTL_S, data: name }],
            additionals: [{ type: 'TXT', name, ttl: TTL_S, data }],
          },
          done,
        ),
      );
    },
    close: () => socket.destroy(),
  };
}

/**
 * Passes only messages with at most one record in each section to the library, as nodes send them. Its decoder reads a truncated message again for
 * each record that the header names, so 280 bytes of any host could fill the memory.
 */
export function dropLargeMessages(udp: Socket): void {
  const listeners = udp.listeners('message');
  udp.removeAllListeners('message').on('message', (message, sender) => {
    if (message.length < HEADER_BYTES || message.length > MAX_MESSAGE_BYTES) return;
    if (COUNT_OFFSETS.some((offset) => message.readUInt16BE(offset) > 1)) return;
    for (const listener of listeners) listener(message, sender);
  });
}

/** The library lists the network interfaces in a timer. That throws when the process has too many open files, and would end the process. */
function ignoreFailedUpdates(socket: { update(): void }): void {
  const { update } = socket;
  socket.update = () => {
    try {
      update();
    } catch {
      // The timer tries again in five seconds.
    }
  };
}

/**
 * Returns a function that sends a message once on each network interface. By default, the system only uses that of the default route. The interface
 * is an option of the socket, so each message waits for the previous one.
 */
function onAllInterfaces(udp: Socket): (send: (done: () => void) => void) => void {
  let last = Promise.resolve();
  return (send) => {
    for (const address of interfaceAddresses())
      last = last
        .then(() => {
          udp.setMulticastInterface(address);
          return new Promise<void>((resolve) => send(() => resolve()));
        })
        // The interface has disappeared, or the socket is closed.
        .catch(() => {});
  };
}

/** Returns one IPv4 address of each network interface, or the loopback address if there are none. */
function interfaceAddresses(): readonly string[] {
  try {
    const addresses = Object.values(networkInterfaces()).flatMap(
      (own) => own?.find(({ family, internal }) => family === 'IPv4' && !internal)?.address ?? [],
    );
    return addresses.length > 0 ? addresses : ['127.0.0.1'];
  } catch {
    // The process has too many open files. The next search sends again.
    return [];
  }
}

/** Returns the addresses at the IP address that the answer came from, as this one is reachable. If there are none, returns all. */
function reachable(addresses: readonly Address[], sender: string): readonly Address[] {
  const proven = addresses.filter((address) => address.includes(`/${sender}/`));
  return proven.length > 0 ? proven : addresses;
}
