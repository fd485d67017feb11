import { CloseCode, type Link, LinkEndedError, type Transport } from '@mosaik/transport';
import { evidenceProtocol } from './evidence.ts';
import { hashOf } from './ticket.ts';

/** Sends the evidence of this node to the nodes that check its ticket. */
export class EvidenceServer {
  static readonly #servers = new WeakMap<Transport, EvidenceServer>();

  /** The current evidence and the one before, as some nodes still see the former ticket. */
  #served: readonly { readonly hash: Uint8Array; readonly evidence: Uint8Array }[] = [];

  /** Returns the server of a node, if the node attests. */
  static of(transport: Transport): EvidenceServer | undefined {
    return EvidenceServer.#servers.get(transport);
  }

  /** Replaces the evidence. Returns the hash by which other nodes ask for it. */
  replace(evidence: Uint8Array): Uint8Array {
    const hash = hashOf(evidence);
    this.#served = [{ hash, evidence }, ...this.#served.slice(0, 1)];
    return hash;
  }

  /** Accepts requests until disposed. */
  accept(transport: Transport): Disposable {
    // It throws if the node has a server already, which must then stay in use.
    const accepting = transport.accept(evidenceProtocol, (link) => this.#serve(link), {
      maxLinks: 4,
      maxOpensPerSecond: 1,
    });
    EvidenceServer.#servers.set(transport, this);
    return accepting;
  }

  find(hash: Uint8Array): Uint8Array | undefined {
    return this.#served.find((one) => Buffer.compare(one.hash, hash) === 0)?.evidence;
  }

  async #serve(link: Link<Uint8Array>): Promise<void> {
    try {
      const hash = await link.receive();
      const evidence = hash && this.find(hash);
      if (evidence === undefined) return await link.close(CloseCode.NotFound, 'the quote was replaced');
      await link.send(evidence);
      await link.close();
    } catch (thrown) {
      // The other node has its answer, or no longer waits for it.
      if (!(thrown instanceof LinkEndedError)) throw thrown;
    }
  }
}
