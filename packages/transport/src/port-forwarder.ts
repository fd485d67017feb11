import type { Runtime } from '@mosaik/primitives';

export interface PortForwarderOptions {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
}

/** Asks a router to forward a port to this machine, such as `upnp()` of `@mosaik/upnp`. */
export interface PortForwarder {
  /** Name of the forwarder in `why()` and logs. */
  readonly name: string;
  /**
   * Forwards a TCP port of the router to the same port of this machine, for at least an hour. It is called again every two minutes. Resolves with the
   * router's IP address on the internet.
   */
  forward(port: number, options: PortForwarderOptions): Promise<string>;
  /** Removes the forwarding. Called when the node closes. */
  remove(port: number, options: PortForwarderOptions): Promise<void>;
}
