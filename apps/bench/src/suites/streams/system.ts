import type { PayloadName } from './payload.ts';

/** Task of a benchmark process. */
export type Role = 'producer' | 'broadcaster' | 'consumer' | 'requester' | 'responder';

export interface PartyOptions {
  /** Addresses to connect to: of the server, or of the processes that have already started. */
  readonly addresses: readonly string[];
  readonly payload: PayloadName;
}

/** A process that uses the system under test. */
export interface Party {
  /** Address through which other processes can connect. Empty if there is none. */
  readonly address: string;
  /** Resolves when this process is connected to the given number of processes in the opposite role. */
  connected(others: number): PromiseLike<unknown>;
}

export interface Producer extends Party {
  /** Sends `count` data as fast as possible. Resolves when the system has accepted all of them. */
  send(count: number): Promise<void>;
}

/** Maximum memory usage of a sender since it has started to send. */
export interface Kept {
  /** Size of the longest queue of a consumer. 0 if the sender has no queues. */
  readonly queuedBytes: number;
  /** Memory of the whole process. */
  readonly rssBytes: number;
}

/** A producer that does not wait for slow consumers. */
export interface Broadcaster extends Party {
  /** Sends as fast as possible until `stop` is called. */
  start(): void;
  stop(): Promise<Kept>;
}

export interface Consumer extends Party {
  /** Adds consumers to this process, which each receive all data. */
  add?(count: number): Promise<void> | void;
  /** Resolves when `count` data have arrived since the last call, or since the start. */
  receive(count: number): Promise<void>;
  /** Number of data that have arrived since the start. */
  total(): number;
}

export interface Requester extends Party {
  /** Sends `count` data one at a time and waits for each to return. Returns the latencies in ms. */
  roundTrips(count: number): Promise<number[]>;
}

/** A system that transfers typed data between processes. It has one function for each role. */
export interface System {
  producer(options: PartyOptions): Promise<Producer>;
  broadcaster(options: PartyOptions): Promise<Broadcaster>;
  consumer(options: PartyOptions): Promise<Consumer>;
  requester(options: PartyOptions): Promise<Requester>;
  /** Returns all data to the sender. */
  responder(options: PartyOptions): Promise<Party>;
}
