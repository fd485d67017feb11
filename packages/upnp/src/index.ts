/** `@mosaik/upnp`: asks the router to forward the port on which a node listens, by UPnP. */
import {
  type AllOptions,
  InvalidArgumentError,
  requireKnownOptions,
  setNewest,
  toError,
  withTimeout,
} from '@mosaik/primitives';
import type { PortForwarder, PortForwarderOptions } from '@mosaik/transport';
import { findRouters, MAX_DEVICES } from './discovery.ts';
import { openRouter, type PortForwardingRouter } from './router.ts';

/** Options of {@link upnp}. */
export interface UpnpOptions {
  /**
   * Address of the router's device description, such as `http://192.168.1.1:5000/rootDesc.xml`. Default: the router is searched for by multicast, which
   * containers often cannot send.
   */
  readonly router?: string | undefined;
}

const OPTIONS: AllOptions<UpnpOptions> = { router: true };
/** Time for the description of a device. Otherwise a silent device would use up the time of the others. */
const DESCRIPTION_TIMEOUT_MS = 5_000;

/**
 * Asks the router to forward the port on which a node listens. Other nodes then connect to it directly.
 *
 * @throws {InvalidArgumentError} when an option does not exist, or `router` is not an HTTP address.
 * @example
 * await Network.create(invite, { transport: { portForwarder: upnp() } });
 */
export function upnp(options: UpnpOptions = {}): PortForwarder {
  requireKnownOptions(options, OPTIONS);
  const { router } = options;
  if (router !== undefined && (typeof router !== 'string' || URL.parse(router)?.protocol !== 'http:'))
    throw new InvalidArgumentError(
      'router',
      'must be an address such as http://192.168.1.1:5000/rootDesc.xml',
      router,
    );
  return new Upnp(options);
}

class Upnp implements PortForwarder {
  readonly name = 'UPnP';
  readonly #options: UpnpOptions;
  /** The routers that have forwarded the port, by the address of their description. */
  readonly #routers = new Map<string, PortForwardingRouter>();

  constructor(options: UpnpOptions) {
    this.#options = options;
  }

  async forward(port: number, options: PortForwarderOptions): Promise<string> {
    const { runtime, signal } = options;
    const { router: given } = this.#options;
    const limit = { what: 'reading the description of a device', timeoutMs: DESCRIPTION_TIMEOUT_MS, signal };
    const errors: Error[] = [];
    // The node may have moved to another network since the last time.
    for await (const description of given === undefined ? findRouters(options) : [given]) {
      try {
        const router = await withTimeout(runtime, limit, (until) => openRouter(new URL(description), until));
        await router.forward(port, signal);
        setNewest(this.#routers, description, router, MAX_DEVICES);
        return await router.externalAddress(signal);
      } catch (thrown) {
        if (signal.aborted) throw thrown;
        errors.push(toError(thrown));
      }
    }
    throw new AggregateError(errors, [...new Set(errors.map(({ message }) => message))].join('; '));
  }

  async remove(port: number, { signal }: PortForwarderOptions): Promise<void> {
    const removals = Array.from(this.#routers.values(), (router) => router.remove(port, signal));
    // The process may end right after a rejection.
    await Promise.allSettled(removals);
    await Promise.all(removals);
  }
}
