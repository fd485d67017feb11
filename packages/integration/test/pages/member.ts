// A page that joins a network. The tests call its functions.

import { type Cursor, map, Network, type NetworkOptions, stream } from 'mosaik';
import { indexedDb } from 'mosaik/indexed-db';
import { groupId, type PeerId, systemRuntime } from 'mosaik/primitives';

const Numbers = stream<{ readonly n: number }>('numbers');
const Orders = stream<string>('orders');
const Blocks = stream<string>('blocks');
const SAVED = 'cursor';

let node: Network;
let isWebRtcBroken = false;
const peerConnections: { close(): void }[] = [];

/** Allows the tests to interrupt the direct connections between tabs. */
const platform = globalThis as unknown as {
  RTCPeerConnection: new (configuration: unknown) => { close(): void };
};
platform.RTCPeerConnection = class extends platform.RTCPeerConnection {
  constructor(configuration: unknown) {
    if (isWebRtcBroken) throw new Error('WebRTC is broken');
    super(configuration);
    peerConnections.push(this);
  }
};

const page = {
  async join(name: string, options: NetworkOptions): Promise<PeerId> {
    node = await Network.create(name, { ...options, joinTimeoutMs: 120_000 });
    return node.local.peerId;
  },

  /** Sends numbers from 0 on. */
  async produce(count: number): Promise<void> {
    const producer = node.streams.producer(Numbers);
    for (let n = 0; n < count; n++) await producer.send({ n });
  },

  /** Sends blocks of 10,000 characters to another tab. */
  async sendBlocks(count: number): Promise<void> {
    await using producer = node.streams.producer(Blocks);
    for (let sent = 0; sent < count; sent++) await producer.send('b'.repeat(10_000));
  },

  /** Receives blocks from another tab. Returns the relay of the connection, if it has one. */
  async receiveBlocks(from: PeerId, count: number): Promise<PeerId | undefined> {
    await using consumer = node.streams.consumer(Blocks);
    for (let received = 0; received < count; received++) await consumer.receive();
    return node.transport.connections.value.get(from)?.relay;
  },

  /** Creates a map as its only voter, and returns its size after a write. */
  async foundMap(): Promise<number> {
    const notes = await node.collections.open(map<string>('notes'), { consensus: { mayVote: true } });
    await notes.set('welcome', 'Hello');
    return notes.size;
  },

  breakWebRtc(): void {
    isWebRtcBroken = true;
    for (const connection of peerConnections) connection.close();
  },

  /** Returns the next orders. The tab remembers its position when it is loaded again. */
  async nextOrders(count: number): Promise<readonly string[]> {
    const saved = sessionStorage.getItem(SAVED);
    const from = saved === null ? 'start' : (JSON.parse(saved) as Cursor);
    await using replay = node.store.replay(Orders, { from });
    const orders: string[] = [];
    for await (const order of replay) if (orders.push(order) === count) break;
    sessionStorage.setItem(SAVED, JSON.stringify(replay.cursor));
    return orders;
  },

  /** Adds an address to the log of a group that this tab stores. Returns the number of addresses. */
  async addStoredAddress(): Promise<number> {
    const log = await indexedDb('log', { waitMs: 0 }).open({
      group: groupId('stored'),
      runtime: systemRuntime,
    });
    const addresses = [...(log.recovered.addresses ?? []), 'address'];
    await log.append({ addresses });
    return addresses.length;
  },
};

export type MemberPage = typeof page;
Object.assign(globalThis, { page });
