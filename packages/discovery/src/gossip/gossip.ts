import { DecodeError, type PeerId, type Scope, setNewest, TokenBuckets } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import { HINT_LIMITS } from '../announce/offer-hints.ts';
import { type EntryOutcome, isChange, quotaOf, verificationsOf } from '../catalog/entry-validation.ts';
import { type PeerRecord, signedBytesOf } from '../catalog/record.ts';
import type { Rumour, RumourOutcome } from '../detector/contract.ts';
import type { IdPrefixes } from '../entry/id-prefixes.ts';
import { compareVersions, type EntryVersion, type SignedEntry } from '../entry/peer-entry.ts';
import { signatureKeyOf } from '../entry/signature-key.ts';
import { Broadcast, type Sender } from './broadcast.ts';
import { deltaOf, restore, restoredBytes } from './deltas.ts';
import { type DeltaMessage, decodeGossip, encodeGossip, type GossipMessage } from './messages.ts';

/**
 * Number of equal rumours that a node passes on. Two from other nodes confirm a suspicion. Without a limit, a failed member of a group of
 * n nodes would cause n rumours, because all of them are its neighbours.
 */
const EQUAL_RUMOURS = { perSecond: 1, burst: 4 };

/** Number of entries from other sources for which the announcement is still forwarded. */
const UNFORWARDED_MAX = 1_024;

interface GossipOptions {
  readonly verificationsPerSecond: number;
  readonly scope: Scope;
  readonly transport: Transport;
  /** Called when this node has opened a link to a neighbour. Messages before that may have been lost. */
  readonly onLink: (peer: PeerId) => void;
  /** Returns the record of a peer, or of this node. */
  readonly recordOf: (peer: PeerId) => PeerRecord | undefined;
  readonly onEntry: (bytes: Uint8Array, from: PeerId) => Promise<EntryOutcome>;
  /** Called with offers of a neighbour that its entry in the catalog lacks. */
  readonly onHint: (peer: PeerId, offers: IdPrefixes) => void;
  /** Returns the peers whose connections are in use. */
  readonly usedPeers: () => ReadonlySet<PeerId>;
  readonly onRumour: (rumour: Rumour) => RumourOutcome;
  /** Called with a revocation that has not been checked yet. Returns whether it is new. */
  readonly onRevocation: (revocation: Uint8Array) => Promise<boolean>;
}

/** Sends and receives the messages for all nodes. A node forwards only what is new to it. */
export class Gossip {
  readonly #options: GossipOptions;
  readonly #broadcast: Broadcast;
  readonly #rumours: TokenBuckets<string>;
  /** Limits the entries that are restored or sent for each neighbour, because a small message causes each. */
  readonly #quota: TokenBuckets<PeerId>;
  readonly #hints: TokenBuckets<PeerId>;
  readonly #unforwarded = new Map<string, true>();

  constructor(options: GossipOptions) {
    this.#options = options;
    this.#rumours = new TokenBuckets(options.scope.runtime, EQUAL_RUMOURS);
    this.#quota = quotaOf(options.scope.runtime, options.verificationsPerSecond);
    this.#hints = new TokenBuckets(options.scope.runtime, HINT_LIMITS);
    const onMessage = (content: Uint8Array, from: Sender) => this.#receive(content, from);
    this.#broadcast = new Broadcast({ ...options, onMessage });
  }

  start(): void {
    this.#broadcast.start();
  }

  /** Publishes a message, but not to the neighbour that is its `source`. The next comparison makes up for a message that is lost. */
  publish(message: GossipMessage, source?: PeerId): void {
    if (message.kind !== 'rumour' || this.#isNeeded(message.rumour))
      this.#broadcast.publish(encodeGossip(message), source);
  }

  /** Publishes a new entry of this node, before it replaces the record. Of a large one, only the difference is sent. */
  announce({ entry: { peer, version }, bytes }: SignedEntry): void {
    const delta = deltaOf(signedBytesOf(this.#options.recordOf(peer)), bytes);
    this.publish(delta === undefined ? { kind: 'entry', bytes } : { kind: 'delta', peer, version, delta });
  }

  /** Sends offers of this node that its entry with this version lacks. Only neighbours receive them. */
  hint(version: EntryVersion, offers: IdPrefixes): void {
    this.#broadcast.includeUsedPeers();
    this.publish({ kind: 'hint', version, offers });
  }

  /** Records an entry that has arrived by other means. Its announcement is no longer new to this node, but may be to its neighbours. */
  receivedElsewhere(bytes: Uint8Array): void {
    setNewest(this.#unforwarded, signatureKeyOf(bytes), true, UNFORWARDED_MAX);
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
        return this.#receiveEntry(message.bytes, from);
      case 'delta':
        return this.#receiveDelta(message, from);
      case 'request': {
        const bytes = signedBytesOf(this.#options.recordOf(message.peer));
        if (bytes !== undefined && this.#quota.take(from.peer, verificationsOf(bytes)))
          from.reply(encodeGossip({ kind: 'entry', bytes }));
        return false;
      }
      case 'hint': {
        const held = this.#options.recordOf(from.peer)?.entry.version;
        if (held !== undefined && compareVersions(held, message.version) === 0 && this.#hints.take(from.peer))
          this.#options.onHint(from.peer, message.offers);
        return false;
      }
      case 'rumour':
        return this.#options.onRumour(message.rumour) !== 'stale' && this.#isNeeded(message.rumour);
      case 'revocation':
        return this.#options.onRevocation(message.bytes);
    }
  }

  async #receiveEntry(bytes: Uint8Array, from: Sender): Promise<boolean> {
    const outcome = await this.#options.onEntry(bytes, from.peer);
    const wasUnforwarded = this.#unforwarded.size > 0 && this.#unforwarded.delete(signatureKeyOf(bytes));
    return isChange(outcome) || (outcome === 'equal' && wasUnforwarded);
  }

  async #receiveDelta({ peer, version, delta }: DeltaMessage, from: Sender): Promise<boolean> {
    const held = this.#options.recordOf(peer);
    if (held !== undefined) {
      const previous = signedBytesOf(held);
      const order = compareVersions(held.entry.version, version);
      if (order >= 0) return order === 0 && this.#unforwarded.delete(signatureKeyOf(previous));
      if (!this.#quota.take(from.peer, verificationsOf({ length: restoredBytes(delta) }))) return false;
      const bytes = restore(previous, delta);
      if (bytes !== undefined) return this.#receiveEntry(bytes, from);
    }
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
