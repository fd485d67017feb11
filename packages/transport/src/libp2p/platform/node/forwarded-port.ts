import { createLog, type Scope, safeText, sleep, toError, withTimeout } from '@mosaik/primitives';
import type { PortForwarder } from '../../../port-forwarder.ts';

/** Interval at which the forwarding is renewed. It is short, because a router forgets the port when it restarts, and the address of this machine may change. */
const RENEW_MS = 2 * 60_000;
/** Delay before another attempt after a failure. */
const RETRY_MS = 60_000;
const FORWARD_TIMEOUT_MS = 15_000;
/** A router that does not answer must not delay the end of the process. */
const REMOVE_TIMEOUT_MS = 3_000;

const log = createLog('transport:ports');

export interface ForwardedPortOptions {
  readonly scope: Scope;
  readonly forwarder: PortForwarder;
  /** Undefined if no other machine can connect to this node, so that there is nothing to forward. */
  readonly port: number | undefined;
  /** Called when the router has forwarded the port, and each time that this was renewed. */
  readonly onForwarded: (host: string) => void;
}

/** Keeps a port of the router forwarded to this node until the scope closes. */
export class ForwardedPort {
  readonly #options: ForwardedPortOptions;
  #state: string;
  #hasFailed = false;

  constructor(options: ForwardedPortOptions) {
    this.#options = options;
    const { scope, forwarder, port } = options;
    this.#state = `${forwarder.name} has not finished yet`;
    if (port === undefined) this.#fail('this node does not listen for TCP connections from other machines');
    else scope.spawn('port forwarding', (signal) => this.#keep(port, signal));
  }

  /** Describes the result of the last attempt. */
  get state(): string {
    return this.#state;
  }

  /** Whether the last attempt has failed. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  async #keep(port: number, signal: AbortSignal): Promise<void> {
    const { scope, forwarder } = this.#options;
    const { runtime } = scope;
    try {
      while (!signal.aborted) {
        const isForwarded = await this.#forward(port, signal);
        await sleep(runtime, isForwarded ? RENEW_MS : RETRY_MS, { signal });
      }
    } finally {
      const limit = { what: 'removing the port forwarding', timeoutMs: REMOVE_TIMEOUT_MS };
      await withTimeout(runtime, limit, (until) => forwarder.remove(port, { runtime, signal: until })).catch(
        (error: Error) => log('%s: %s', forwarder.name, safeText(error.message)),
      );
    }
  }

  async #forward(port: number, signal: AbortSignal): Promise<boolean> {
    const { scope, forwarder, onForwarded } = this.#options;
    const { runtime } = scope;
    const limit = { what: 'forwarding a port', timeoutMs: FORWARD_TIMEOUT_MS, signal };
    try {
      const host = await withTimeout(runtime, limit, (until) =>
        forwarder.forward(port, { runtime, signal: until }),
      );
      this.#state = `${forwarder.name} has forwarded port ${port} of the router at ${host}, but no relay can connect to it`;
      this.#hasFailed = false;
      log('%s forwards port %d at %s', forwarder.name, port, host);
      onForwarded(host);
      return true;
    } catch (thrown) {
      // The text can come from any host on the local network.
      if (!signal.aborted) this.#fail(safeText(toError(thrown).message));
      return false;
    }
  }

  #fail(reason: string): void {
    this.#state = `${this.#options.forwarder.name} has failed: ${reason}`;
    if (this.#hasFailed) log('%s', this.#state);
    else log.alert('%s', this.#state);
    this.#hasFailed = true;
  }
}
