/// <reference path="./bittorrent-dht.d.ts" />
/**
 * `@mosaik/mainline`: finds the nodes of a network in the BitTorrent DHT. Nodes then need only the name and the secret of their network,
 * wherever they run.
 */
import type { Finder, FindOptions } from '@mosaik/discovery';
import {
  InvalidArgumentError,
  jitter,
  Queue,
  requireKnownOptions,
  requireSwitches,
  type Timer,
  type UniqueId,
  type Watch,
} from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';
import DHT from 'bittorrent-dht';
import { isEndpoint, MAX_NODES, readNodes, writeNodes } from './nodes-file.ts';
import { isPublic } from './public-address.ts';
import { createDhtSocket } from './udp-socket.ts';

/** Interval between announcements. The nodes of the DHT forget an announcement after about 30 minutes. */
const ANNOUNCE_MS = 15 * 60_000;
/** Delay before an announcement that has failed is repeated, such as when the entry points did not answer. */
const RETRY_MS = 10_000;
/** Interval at which the wall clock is read between announcements, because timers stop while the machine sleeps. */
const CLOCK_CHECK_MS = 60_000;
/** Entry points of the DHT, operated by authors of BitTorrent clients. */
const ENTRY_POINTS = [
  'router.bittorrent.com:6881',
  'router.utorrent.com:6881',
  'dht.transmissionbt.com:6881',
];
const MAX_FOUND = 200;
/** The node keeps up to twice this number of announcements of other hosts. An answer can contain all of them, and go to a forged address. */
const MAX_ANNOUNCEMENTS = 64;
const MAX_ANSWERED_NODES = 16;
/** Number of answers after which a search asks no further nodes. It needs about 20 for each step towards its target. */
const MAX_SEARCH_ANSWERS = 300;
/** Length of a topic of the DHT, in hexadecimal characters. */
const TOPIC_LENGTH = 40;
const ADDRESS = /^\/ip4\/([^/]+)\/tcp\/(\d+)(?:\/p2p\/[^/]+)?$/;

/** Options of {@link mainline}. */
export interface MainlineOptions {
  /** Up to eight entry points of the DHT, as `host:port`. Default: those of BitTorrent. */
  readonly bootstrap?: readonly string[] | undefined;
  /** UDP port of this node in the DHT. Default: any free port. */
  readonly port?: number | undefined;
  /** File in which known nodes of the DHT are saved. After a restart, the entry points are then not required. Default: none. */
  readonly nodesFile?: string | undefined;
  /** Whether to announce this node. Default true. Only nodes with a public IPv4 address are announced. */
  readonly announce?: boolean | undefined;
  /** Whether to announce and dial private and loopback addresses, for a private DHT. Default false. */
  readonly allowPrivate?: boolean | undefined;
}

/**
 * Finds nodes in the BitTorrent DHT, by BEP 5. The topic follows from the name of the network and its secret. The nodes of the DHT see the IP
 * address and port of this node.
 *
 * @throws {InvalidArgumentError} when an option does not exist or has another type than documented.
 */
export function mainline(options: MainlineOptions = {}): Finder {
  const { bootstrap = [], port, nodesFile, announce, allowPrivate } = options;
  requireKnownOptions(options, { bootstrap, port, nodesFile, announce, allowPrivate });
  requireSwitches({ announce, allowPrivate });
  if (!Array.isArray(bootstrap) || bootstrap.length > MAX_NODES || !bootstrap.every(isEndpoint))
    throw new InvalidArgumentError(
      'bootstrap',
      `must be a list of up to ${MAX_NODES} strings of the form host:port`,
      bootstrap,
    );
  return new Mainline(options);
}

class Mainline implements Finder {
  readonly name = 'mainline';
  readonly #options: MainlineOptions;
  #dht: DHT | undefined;
  #users = 0;

  constructor(options: MainlineOptions) {
    this.#options = options;
  }

  async *find(rendezvous: UniqueId, { signal }: FindOptions): AsyncGenerator<Address> {
    const topic = rendezvous.slice(0, TOPIC_LENGTH);
    const found = new Queue<Address>({ maxItems: MAX_FOUND });
    const { dht, release } = this.#use();
    const onPeer = ({ host, port }: { host: string; port: number }, of: Buffer): void => {
      const isUsable = of.toString('hex') === topic && this.#isAllowed(host) && !found.isClosed;
      if (isUsable) found.tryPush(`/ip4/${host}/tcp/${port}`);
    };
    dht.on('peer', onPeer);
    let failure: Error | null = null;
    const stop = dht.lookup(topic, (error) => {
      failure = error;
      found.close();
    });
    const onAbort = (): void => found.close();
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      yield* found;
      if (failure !== null) throw failure;
      if (this.#options.nodesFile !== undefined)
        await writeNodes(this.#options.nodesFile, dht.toJSON().nodes);
    } finally {
      signal.removeEventListener('abort', onAbort);
      stop();
      dht.off('peer', onPeer);
      release();
    }
  }

  /** Announces this node while it has a public address. Keeps the connection to the DHT open, also for searches. */
  announce(
    rendezvous: UniqueId,
    addresses: Watch<readonly Address[]>,
    { runtime }: Pick<FindOptions, 'runtime'>,
  ): Disposable {
    const { dht, release } = this.#use();
    let timer: Timer | undefined;
    let isEnded = false;
    const repeat = (delayMs: number, dueAtMs = runtime.wallNow() + delayMs): void => {
      timer?.cancel();
      if (isEnded) return;
      timer = runtime.setTimer(Math.min(delayMs, CLOCK_CHECK_MS), () => {
        if (delayMs <= CLOCK_CHECK_MS || runtime.wallNow() >= dueAtMs) announce();
        else repeat(delayMs - CLOCK_CHECK_MS, dueAtMs);
      });
    };
    const announce = (): void => {
      // Before the result is known, because a malformed answer can prevent it.
      repeat(jitter(runtime, ANNOUNCE_MS));
      const port = this.#portIn(addresses.value);
      if (port === undefined) return;
      dht.announce(rendezvous.slice(0, TOPIC_LENGTH), port, (error) => {
        if (error !== null) repeat(jitter(runtime, RETRY_MS));
      });
    };
    const unsubscribe = addresses.subscribe(announce);
    announce();
    return {
      [Symbol.dispose]: () => {
        isEnded = true;
        timer?.cancel();
        unsubscribe();
        release();
      },
    };
  }

  /** Returns the port of the first address that may be announced. */
  #portIn(addresses: readonly Address[]): number | undefined {
    if (this.#options.announce === false) return undefined;
    for (const address of addresses) {
      const [, host, port] = ADDRESS.exec(address) ?? [];
      if (host !== undefined && this.#isAllowed(host)) return Number(port);
    }
    return undefined;
  }

  #isAllowed(host: string): boolean {
    return this.#options.allowPrivate === true || isPublic(host);
  }

  /** Opens the node of the DHT for its first user. The last one closes it. */
  #use(): { readonly dht: DHT; readonly release: () => void } {
    const dht = this.#dht ?? this.#open();
    this.#dht = dht;
    this.#users++;
    const release = (): void => {
      this.#users--;
      if (this.#users > 0) return;
      dht.destroy();
      this.#dht = undefined;
    };
    return { dht, release };
  }

  #open(): DHT {
    const { bootstrap = ENTRY_POINTS, port, nodesFile } = this.#options;
    const known = nodesFile === undefined ? [] : readNodes(nodesFile);
    const dht = new DHT({
      bootstrap: [...known, ...bootstrap],
      socket: createDhtSocket(),
      maxPeers: MAX_ANNOUNCEMENTS,
    });
    // The library would answer a query with all known nodes, in up to 64 KB.
    const closest = dht.nodes.closest.bind(dht.nodes);
    dht.nodes.closest = (id, count = MAX_ANSWERED_NODES) => closest(id, count);
    // The library would continue for as long as the answers name closer nodes, also when it joins the DHT or announces.
    const search = dht._rpc._closest.bind(dht._rpc);
    dht._rpc._closest = (...[target, query, isBackground, onAnswer, onEnd]) => {
      let answers = 0;
      const onLimited: typeof onAnswer = (answer, node) =>
        onAnswer?.(answer, node) !== false && ++answers < MAX_SEARCH_ANSWERS;
      search(target, query, isBackground, onLimited, onEnd);
    };
    // Searches fail with a reason. Without a listener, an error of the socket would end the process.
    dht.on('error', () => {});
    dht.listen(port);
    return dht;
  }
}
