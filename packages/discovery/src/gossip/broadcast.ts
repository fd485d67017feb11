import {
  bytesCodec,
  jitter,
  type PeerId,
  type Scope,
  sleep,
  TokenBuckets,
  TurnBudget,
} from '@mosaik/primitives';
import { type Link, type Protocol, protocol, type Transport } from '@mosaik/transport';
import { MAX_ENTRY_BYTES } from '../entry/signed-entry.ts';

/**
 * Number of neighbours to which a node opens links: those connected the longest, which no new peer can replace, and those connected last, which
 * join the parts of a network after a partition. A node has twice as many links on average, because other nodes choose it, too.
 */
const OLDEST = 1;
const NEWEST = 2;
/** Maximum number of further links to peers whose connections are in use, and the time for which they stay after a hint, in ms. */
const USED_MAX = 16;
const USED_MS = 10_000;
/** Delay before the links follow a change of the connections. The side that has dialled a connection opens its link in this time. */
const SETTLE_MS = 1_000;

/** Each message starts with random bytes, by which nodes recognise its copies. */
const NONCE_BYTES = 8;
/**
 * Minimum number of messages whose copies are recognised. It is higher than the number that a neighbour may send at once. Otherwise the nodes would
 * forward the messages of such a burst to each other for ever.
 */
const SEEN_MIN = 32_768;

/**
 * Number of messages that a neighbour may send. Further ones are read later. A network of 20,000 nodes needs 270 a second, and many nodes announce
 * themselves at once when a network starts.
 */
const LIMITS = { perSecond: 1_000, burst: 30_000 };
/** Interval at which a neighbour that has reached its limit is checked. */
const THROTTLED_MS = 100;

/** Protocol of the links. A message is a nonce followed by the content. */
export const gossipProtocol: Protocol<Uint8Array> = protocol({
  name: 'discovery/gossip',
  codec: bytesCodec,
  priority: 'control',
  isBackground: true,
  maxFrameBytes: NONCE_BYTES + MAX_ENTRY_BYTES + 64,
  sendBufferBytes: 1024 * 1024,
});

/** Adds a nonce to the content of a message. */
export function createBroadcast(nonce: Uint8Array, content: Uint8Array): Uint8Array {
  const message = new Uint8Array(NONCE_BYTES + content.length);
  message.set(nonce.subarray(0, NONCE_BYTES));
  message.set(content, NONCE_BYTES);
  return message;
}

/** The neighbour from which a message has arrived. */
export interface Sender {
  readonly peer: PeerId;
  /** Sends a message to this neighbour only. */
  reply(content: Uint8Array): void;
}

interface BroadcastOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  /** Handles the content of a message that arrived for the first time. Returns whether to forward it. */
  readonly onMessage: (content: Uint8Array, from: Sender) => boolean | Promise<boolean>;
  /** Called when this node has opened a link to a neighbour. Messages before that may have been lost. */
  readonly onLink: (peer: PeerId) => void;
  readonly usedPeers: () => ReadonlySet<PeerId>;
}

/**
 * Sends messages to all nodes: each node forwards a new message over its links. The links form a random graph in which each node has at least
 * three neighbours. Such a graph is almost always connected, whatever its size (Fenner and Frieze, 1982). Messages can be lost, for example when
 * a link is full. Periodic comparisons make up for that.
 */
export class Broadcast {
  readonly #options: BroadcastOptions;
  readonly #links = new Set<Link<Uint8Array>>();
  readonly #opening = new Set<PeerId>();
  /** The first 48 bits of the nonces of the last messages, as numbers, which take less memory than strings. */
  #seen = new Set<number>();
  /** Those of the {@link SEEN_MIN} messages before. */
  #seenBefore: ReadonlySet<number> = new Set();
  readonly #received: TokenBuckets<PeerId>;
  #isWaiting = false;
  #includesUsedUntilMs = Number.NEGATIVE_INFINITY;
  readonly #budget: TurnBudget;

  constructor(options: BroadcastOptions) {
    this.#options = options;
    this.#budget = new TurnBudget(options.scope.runtime);
    this.#received = new TokenBuckets(options.scope.runtime, LIMITS);
  }

  start(): void {
    const { scope, transport } = this.#options;
    const accepted = transport.accept(gossipProtocol, (link) => this.#read(link), {
      maxLinks: 2,
      maxOpensPerSecond: 1,
    });
    scope.onClose(() => accepted[Symbol.dispose]());
    // Ends the readers. A listener for each message would cost more than the message.
    scope.signal.addEventListener('abort', () => {
      for (const link of this.#links) void link.close();
    });
    scope.onClose(transport.connections.subscribe(() => this.#onConnections()));
    this.#onConnections();
  }

  /** Sends a message to all nodes, as far as they can be reached now. It skips the neighbour `source`, unless that has several links. */
  publish(content: Uint8Array, source?: PeerId): void {
    const [link, ...further] = this.#links.values().filter(({ peer }) => peer === source);
    this.#forward(this.#create(content), further.length === 0 ? link : undefined);
  }

  /** Also links peers whose connections are in use, for a while. They are the most likely users of new offers. */
  includeUsedPeers(): void {
    const nowMs = this.#options.scope.runtime.now();
    const wasIncluded = nowMs < this.#includesUsedUntilMs;
    this.#includesUsedUntilMs = nowMs + USED_MS;
    if (!wasIncluded && !this.#options.scope.isClosing) this.#connect();
  }

  #create(content: Uint8Array): Uint8Array {
    const message = createBroadcast(this.#options.scope.runtime.randomBytes(NONCE_BYTES), content);
    this.#isNew(message);
    return message;
  }

  /** Opens the first link at once. Further changes of the connections are handled together. */
  #onConnections(): void {
    if (this.#links.size === 0 && !this.#options.scope.isClosing) this.#connect();
    this.#connectSoon();
  }

  #connectSoon(): void {
    const { scope } = this.#options;
    if (this.#isWaiting || scope.isClosing) return;
    this.#isWaiting = true;
    scope.after(jitter(scope.runtime, SETTLE_MS), () => {
      this.#isWaiting = false;
      this.#connect();
    });
  }

  /** Opens links to the chosen neighbours, and closes those to others. The side that has dialled a connection opens its link first. */
  #connect(): void {
    const { scope, transport } = this.#options;
    const all = [...transport.connections.value.values()];
    const chosen = new Set([...all.slice(0, OLDEST), ...all.slice(-NEWEST)]);
    if (scope.runtime.now() < this.#includesUsedUntilMs) {
      const used = this.#options.usedPeers();
      for (const one of all.filter(({ peer }) => used.has(peer)).slice(-USED_MAX)) chosen.add(one);
      this.#connectSoon();
    }
    const settledMs = scope.runtime.now() - SETTLE_MS / 2;
    const linked = new Set([...this.#links].map(({ peer }) => peer));
    for (const { peer, direction, openedAtMs } of chosen) {
      if (linked.has(peer) || this.#opening.has(peer)) continue;
      if (direction === 'outbound' || openedAtMs < settledMs) this.#open(peer);
      else this.#connectSoon();
    }
    const peers = new Set([...chosen].map(({ peer }) => peer));
    for (const link of this.#links)
      if (link.direction === 'outbound' && !peers.has(link.peer)) void link.close();
  }

  #open(peer: PeerId): void {
    const { scope, transport, onLink } = this.#options;
    this.#opening.add(peer);
    scope.spawn('gossip', async (signal) => {
      try {
        const link = await transport.open(peer, gossipProtocol, { signal });
        onLink(peer);
        this.#opening.delete(peer);
        await this.#read(link);
      } catch {
        this.#opening.delete(peer);
        this.#connectSoon();
      }
    });
  }

  /** Handles the messages of a neighbour one after the other, until the link ends. */
  async #read(link: Link<Uint8Array>): Promise<void> {
    const { signal } = this.#options.scope;
    this.#links.add(link);
    while (!signal.aborted) {
      const message = await link.receive().catch(() => undefined);
      if (message === undefined) break;
      await this.#receive(message, link);
    }
    this.#links.delete(link);
    void link.close();
    this.#connectSoon();
  }

  async #receive(message: Uint8Array, link: Link<Uint8Array>): Promise<void> {
    const { runtime, signal } = this.#options.scope;
    while (!this.#received.take(link.peer) && !signal.aborted)
      await sleep(runtime, THROTTLED_MS, { signal }).catch(() => {});
    if (message.length < NONCE_BYTES || !this.#isNew(message)) return;
    const startedMs = runtime.now();
    const reply = (content: Uint8Array): void => {
      if (link.end === undefined) link.trySendEncoded(this.#create(content));
    };
    if (await this.#options.onMessage(message.subarray(NONCE_BYTES), { peer: link.peer, reply }))
      this.#forward(message, link);
    await this.#budget.spendMs(runtime.now() - startedMs);
  }

  #isNew(message: Uint8Array): boolean {
    const view = new DataView(message.buffer, message.byteOffset);
    const nonce = view.getUint32(0) * 0x1_0000 + view.getUint16(4);
    if (this.#seen.has(nonce) || this.#seenBefore.has(nonce)) return false;
    this.#seen.add(nonce);
    if (this.#seen.size < SEEN_MIN) return true;
    this.#seenBefore = this.#seen;
    this.#seen = new Set();
    return true;
  }

  /** Two processes that use one key by mistake have a link each, and both receive the message. */
  #forward(message: Uint8Array, from?: Link<Uint8Array>): void {
    for (const link of this.#links) if (link !== from && link.end === undefined) link.trySendEncoded(message);
  }
}
