import { type PeerId, setNewest, shortId, withTimeout } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import { AcceptLimiter } from '@mosaik/transport/link';
import { evidenceProtocol } from './evidence.ts';
import { EvidenceServer } from './evidence-server.ts';
import { hashOf, type TdxTicket } from './ticket.ts';

/** Shorter than the time that rules have for an answer. */
const TRANSFER_MS = 4_000;
/** Maximum number of remembered transfers. They allow several sets of rules to check the same ticket. */
const REMEMBERED_MAX = 64;
/** A peer can cause ten transfers at once, and then one every ten seconds. */
const TRANSFERS_PER_SECOND = 0.1;
const BURST_SECONDS = 100;

/** Gets the evidence of peers, once for each ticket. */
export class EvidenceClient {
  static readonly #clients = new WeakMap<Transport, EvidenceClient>();

  readonly #transport: Transport;
  readonly #limiter: AcceptLimiter;
  readonly #transfers = new Map<string, Promise<Uint8Array>>();

  private constructor(transport: Transport) {
    const limits = { maxOpensPerSecond: TRANSFERS_PER_SECOND };
    this.#transport = transport;
    this.#limiter = new AcceptLimiter(transport.runtime, limits, BURST_SECONDS);
  }

  /** Returns the client of a node, which all its rules share. */
  static of(transport: Transport): EvidenceClient {
    const client = EvidenceClient.#clients.get(transport) ?? new EvidenceClient(transport);
    EvidenceClient.#clients.set(transport, client);
    return client;
  }

  /**
   * Each ticket counts as a transfer, also if it names known evidence, because the caller then verifies that evidence again.
   *
   * @throws {Error} when the peer cannot be reached, sends other evidence, or causes too many transfers.
   */
  get(peer: PeerId, { hash, endMs }: TdxTicket): Promise<Uint8Array> {
    const key = `${peer} ${endMs} ${Buffer.from(hash).toString('hex')}`;
    const known = this.#transfers.get(key);
    if (known !== undefined) return known;
    const transfer = this.#transfer(peer, hash);
    setNewest(this.#transfers, key, transfer, REMEMBERED_MAX);
    // Another attempt may succeed.
    transfer.catch(() => this.#transfers.delete(key));
    return transfer;
  }

  async #transfer(peer: PeerId, hash: Uint8Array): Promise<Uint8Array> {
    // A node cannot open a link to itself.
    const isSelf = peer === this.#transport.local.peerId;
    const own = isSelf ? EvidenceServer.of(this.#transport)?.find(hash) : undefined;
    if (own !== undefined) return own;
    const leave = this.#limiter.enter(peer);
    if (leave === undefined) throw new Error(`node ${shortId(peer)} changes its quote too often`);
    const limits = { what: 'the transfer of a quote', timeoutMs: TRANSFER_MS };
    try {
      return await withTimeout(this.#transport.runtime, limits, (signal) =>
        this.#request(peer, hash, signal),
      );
    } finally {
      leave();
    }
  }

  async #request(peer: PeerId, hash: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    const link = await this.#transport.open(peer, evidenceProtocol, { signal });
    try {
      await link.send(hash, { signal });
      const evidence = await link.receive({ signal });
      if (evidence === undefined || Buffer.compare(hashOf(evidence), hash) !== 0)
        throw new Error(`node ${shortId(peer)} has sent another quote than its ticket names`);
      return evidence.slice();
    } finally {
      void link.close();
    }
  }
}
