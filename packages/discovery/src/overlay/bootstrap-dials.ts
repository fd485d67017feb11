import { onAbort, type PeerId, type Scope } from '@mosaik/primitives';
import type { Address, DialStep, Transport } from '@mosaik/transport';

interface BootstrapDialsOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  /** `dialMs` is the time until the machine accepted the connection, or else that of the whole dial. */
  readonly onConnected: (address: Address, peer: PeerId, dialMs: number) => void;
  /** Called when a dial fails after its time limit. */
  readonly onLateFailure: (address: Address, thrown: unknown) => void;
}

/**
 * Keeps the most advanced dial of each address running after its short time limit. The connection may wait in the queue of a busy node, which
 * would never be reached otherwise. See decision 52.
 */
export class BootstrapDials {
  readonly #options: BootstrapDialsOptions;
  readonly #kept = new Map<Address, { readonly step: DialStep; readonly dial: AbortController }>();

  constructor(options: BootstrapDialsOptions) {
    this.#options = options;
  }

  /** Returns the last step of the dial that is kept. */
  stepAt(address: Address): DialStep | undefined {
    return this.#kept.get(address)?.step;
  }

  /** @param limit Ends the dial unless it is kept. */
  async connect(address: Address, limit: AbortSignal): Promise<void> {
    const { scope, transport, onConnected, onLateFailure } = this.#options;
    const startMs = scope.runtime.now();
    const dial = new AbortController();
    const isKept = (): boolean => this.#kept.get(address)?.dial === dial;
    let acceptedAtMs: number | undefined;
    const onStep = (step: DialStep): void => {
      acceptedAtMs ??= scope.runtime.now();
      const kept = this.#kept.get(address);
      if (dial.signal.aborted || kept?.step === 'answered' || kept?.step === step) return;
      if (!isKept()) kept?.dial.abort();
      this.#kept.set(address, { step, dial });
    };
    onAbort(limit, () => isKept() || dial.abort());
    const stopListening = onAbort(scope.signal, () => dial.abort());
    try {
      const peer = await transport.connect(address, { signal: dial.signal, onStep });
      onConnected(address, peer, (acceptedAtMs ?? scope.runtime.now()) - startMs);
    } catch (thrown) {
      if (limit.aborted && !dial.signal.aborted) onLateFailure(address, thrown);
      throw thrown;
    } finally {
      stopListening();
      // Later steps must not be recorded.
      dial.abort();
      if (isKept()) this.#kept.delete(address);
    }
  }
}
