import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv4 } from 'node:net';
import { toError } from '@mosaik/primitives';
import { parseUrl } from './url.ts';

/** Maximum size of an answer, in bytes. */
const MAX_ANSWER_BYTES = 256 * 1024;
/** Time after which the router removes the forwarding, in seconds, unless it is renewed. */
const LEASE_SECONDS = 3_600;
const SERVICE = /^urn:schemas-upnp-org:service:WAN(IP|PPP)Connection:\d+$/;
/** Error codes of the service. */
const CONFLICT = '718';
const ONLY_PERMANENT = '725';

/** A router that forwards ports by UPnP. Its answers can come from any host on the local network. */
export interface PortForwardingRouter {
  /** Forwards a TCP port to the same port of this machine. */
  forward(port: number, signal: AbortSignal): Promise<void>;
  remove(port: number, signal: AbortSignal): Promise<void>;
  /** Returns the IP address of the router on the internet. */
  externalAddress(signal: AbortSignal): Promise<string>;
}

/** An error that the router has reported. */
class RouterError extends Error {
  readonly code: string;

  constructor(code: string, text: string) {
    super(`the router has refused, with error ${code}${text && `: ${text}`}`);
    this.code = code;
  }
}

/** Reads the description of a router. */
export async function openRouter(description: URL, signal: AbortSignal): Promise<PortForwardingRouter> {
  const { status, text } = await request(description, { signal });
  if (status !== 200) throw new Error(`the device at ${description.host} has answered with HTTP ${status}`);
  const typeOf = (service: string): string => fieldIn(service, 'serviceType') ?? '';
  const service = text.split(/<service>/i).find((part) => SERVICE.test(typeOf(part)));
  const control = parseUrl(fieldIn(service ?? '', 'controlURL') ?? '', description.href);
  if (service === undefined || control?.hostname !== description.hostname)
    throw new Error(`the device at ${description.host} cannot forward ports`);
  return new UpnpRouter(control, typeOf(service));
}

class UpnpRouter implements PortForwardingRouter {
  readonly #control: URL;
  readonly #service: string;

  constructor(control: URL, service: string) {
    this.#control = control;
    this.#service = service;
  }

  async forward(port: number, signal: AbortSignal): Promise<void> {
    const client = await addressTowards(this.#control.hostname);
    const add = (leaseSeconds: number): Promise<string> =>
      this.#call('AddPortMapping', signal, {
        NewRemoteHost: '',
        NewExternalPort: port,
        NewProtocol: 'TCP',
        NewInternalPort: port,
        NewInternalClient: client,
        NewEnabled: 1,
        NewPortMappingDescription: 'mosaik',
        NewLeaseDuration: leaseSeconds,
      });
    try {
      await add(LEASE_SECONDS);
    } catch (thrown) {
      const { code } = thrown as Partial<RouterError>;
      if (code === CONFLICT)
        throw new Error(`port ${port} of the router leads to another machine, so listen on another port`);
      if (code !== ONLY_PERMANENT) throw thrown;
      await add(0);
    }
  }

  async remove(port: number, signal: AbortSignal): Promise<void> {
    await this.#call('DeletePortMapping', signal, {
      NewRemoteHost: '',
      NewExternalPort: port,
      NewProtocol: 'TCP',
    });
  }

  async externalAddress(signal: AbortSignal): Promise<string> {
    const address = fieldIn(await this.#call('GetExternalIPAddress', signal), 'NewExternalIPAddress') ?? '';
    if (!isIPv4(address) || address === '0.0.0.0')
      throw new Error('the router has no address on the internet');
    return address;
  }

  async #call(
    action: string,
    signal: AbortSignal,
    values: Readonly<Record<string, string | number>> = {},
  ): Promise<string> {
    const fields = Object.entries(values).map(([name, value]) => `<${name}>${value}</${name}>`);
    const body =
      '<?xml version="1.0"?><s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" ' +
      's:encodingStyle="http://schemas.xmlsoap.org/soap/encoding/"><s:Body>' +
      `<u:${action} xmlns:u="${this.#service}">${fields.join('')}</u:${action}></s:Body></s:Envelope>`;
    const headers = {
      'content-type': 'text/xml; charset="utf-8"',
      soapaction: `"${this.#service}#${action}"`,
    };
    const { status, text } = await request(this.#control, { method: 'POST', headers, body, signal });
    if (status === 200) return text;
    throw new RouterError(fieldIn(text, 'errorCode') ?? `${status}`, fieldIn(text, 'errorDescription') ?? '');
  }
}

async function request(
  url: URL,
  options: RequestInit,
): Promise<{ readonly status: number; readonly text: string }> {
  const { status, body } = await fetch(url, { ...options, redirect: 'error' }).catch((error: Error) => {
    // The message of the error itself is only "fetch failed".
    throw new Error(`no answer from ${url.host}: ${toError(error.cause ?? error).message}`, { cause: error });
  });
  const decoder = new TextDecoder();
  let [text, bytes] = ['', 0];
  for await (const piece of body ?? []) {
    bytes += piece.length;
    if (bytes > MAX_ANSWER_BYTES) throw new Error(`the answer of ${url.host} is too long`);
    text += decoder.decode(piece, { stream: true });
  }
  return { status, text };
}

/** Returns the content of the first element with a name. The messages are so simple that this needs no XML parser. */
function fieldIn(xml: string, name: string): string | undefined {
  return new RegExp(`<${name}(?:\\s[^<>]*)?>([^<]*)<`).exec(xml)?.[1]?.trim();
}

/** Returns the address of this machine on the network of a host. */
async function addressTowards(host: string): Promise<string> {
  const socket = createSocket('udp4');
  try {
    // Chooses the local address, and sends nothing.
    socket.connect(1, host);
    await once(socket, 'connect');
    return socket.address().address;
  } finally {
    socket.close();
  }
}
