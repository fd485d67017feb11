import { DecodeError, type PeerId, type Scope, TokenBuckets } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import { type EntryOutcome, isChange } from '../catalog/entry-validation.ts';
import type { PeerRecord } from '../catalog/record.ts';
import type { Rumour, RumourOutcome } from '../detector/contract.ts';
import { compareVersions, type SignedEntry } from '../entry/peer-entry.ts';
import { Broadcast, type Sender } from './broadcast.ts';
import { deltaOf, restore } from './deltas.ts';
import { type DeltaMessage, decodeGossip, encodeGossip, type GossipMessage } from './messages.ts';

/**
 * Number of equal rumours that a node passes on. Two from other nodes confirm a suspicion. Without a limit, a failed member of a group of
 * n nodes would cause n rumours, because all of them are its neighbours.
 */
const EQUAL_RUMOURS = { perSecond: 1, burst: 4 };

interface GossipOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  /** Called when this node has opened a link to a neighbour. Messages before that may have been lost. */
  readonly onLink: (peer: PeerId) => void;
  /** Returns the record of a peer, or of this node. */
  readonly recordOf: (peer: PeerId) => PeerRecord | undefined;
  readonly onEntry: (bytes: Uint8Array, from: PeerId) => Promise<EntryOutcome>;
  readonly onRumour: (rumour: Rumour) => RumourOutcome;
  /** Called with a revocation that has not been checked yet. Returns whether it is new. */
  readonly onRevocation: (revocation: Uint8Array) => Promise<boolean>;
}

/** Sends and receives the messages for all nodes. A node forwards only what is new to it. */
export class Gossip {
  readonly #options: GossipOptions;
  readonly #broadcast: Broadcast;
  readonly #rumours: TokenBuckets<string>;

  constructor(options: GossipOptions) {
    this.#options = options;
    this.#rumours = new TokenBuckets(options.scope.runtime, EQUAL_RUMOURS);
    const onMessage = (content: Uint8Array, from: Sender) => this.#receive(content, from);
    this.#broadcast = new Broadcast({ ...options, onMessage });
  }

  start(): void {
    this.#broadcast.start();
  }

  /** Publishes a message. The next comparison makes up for a message that is lost. */
  publish(message: GossipMessage): void {
    if (message.kind !== 'rumour' || this.#isNeeded(message.rumour))
      this.#broadcast.publish(encodeGossip(message));
  }

  /** Publishes an entry that is about to replace the peer's record. Of a large one, only the difference is sent. */
  announce({ entry: { peer, version }, bytes }: SignedEntry): void {
    const delta = deltaOf(this.#options.recordOf(peer)?.signed, bytes);
    this.publish(delta === undefined ? { kind: 'entry', bytes } : { kind: 'delta', peer, version, delta });
  }

  #isNeeded({ kind, peer, version }: Rumour): boolean {
    return this.#rumours.take(`${kind} ${peer} ${version.start} ${version.update}`);
  }

  async #receive(content: Uint8Array, from: Sender): Promise<boolean> {
    const message = this.#read(content);
    switch (message?.kind) {
      case undefined:
        this.#options.transport.metrics.counter('mosaik.discovery.refused').add(1, { reason: 'malformed' });
        return false;
      case 'entry':
        return isChange(await this.#options.onEntry(message.bytes, from.peer));
      case 'delta':
        return this.#receiveDelta(message, from);
      case 'request': {
        const bytes = this.#options.recordOf(message.peer)?.signed;
        if (bytes !== undefined) from.reply(encodeGossip({ kind: 'entry', bytes }));
        return false;
      }
      case 'rumour':
        return this.#options.onRumour(message.rumour) !== 'stale' && this.#isNeeded(message.rumour);
      case 'revocation':
        return this.#options.onRevocation(message.bytes);
    }
  }

  async #receiveDelta({ peer, version, delta }: DeltaMessage, from: Sender): Promise<boolean> {
    const held = this.#options.recordOf(peer);
    if (held !== undefined && compareVersions(held.entry.version, version) >= 0) return false;
    const bytes = restore(held?.signed, delta);
    if (bytes !== undefined) return isChange(await this.#options.onEntry(bytes, from.peer));
    from.reply(encodeGossip({ kind: 'request', peer }));
    return false;
  }

  #read(content: Uint8Array): GossipMessage | undefined {
    try {
      return decodeGossip(content);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      return undefined;
    }
  }
}
