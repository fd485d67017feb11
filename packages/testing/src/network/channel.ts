import { freeMemory } from '@mosaik/primitives';
import type { Protocol } from '@mosaik/transport';
import {
  type Channel,
  type ChannelEnd,
  type ChannelEvents,
  type FlowControl,
  releaseBuffer,
} from '@mosaik/transport/link';
import { EventKind } from '../clock/event-kind.ts';
import type { Process } from '../world/process.ts';
import type { Lane, LinkOrder } from './route.ts';

/**
 * Number of bytes that one direction of a channel may have in flight: sent and not yet read. Equal to Yamux's initial window. Only channels
 * over long distances get more, so that simulations need little data to test backpressure.
 */
export const WINDOW_BYTES: number = 256 * 1024;

/** State of an open Yamux stream. */
const ESTABLISHED = 3;

/** Room of a channel whose window is full. It is that of a real connection at about 1 MB/s. */
const ROOM_BYTES_MIN = 32 * 1024;

const FRAME_OVERHEAD_BYTES = 12;
const FREED_BYTES_MIN = 4_096;

/** One end of the connection of a channel. */
interface ChannelSide {
  readonly process: Process;
  readonly isOpen: boolean;
  readonly channels: Set<SimChannel>;
  readonly windows: FlowControl;
  transmit(lane: Lane, bytes: number, deliver: () => void, link: LinkOrder): void;
  /** Called for each write of any link. */
  onSent(): void;
  /** Called whenever an idle bulk link sends or receives data. */
  onData(): void;
}

/** One end of an ordered, reliable pair of byte streams over a simulated connection. */
export class SimChannel implements Channel {
  readonly #side: ChannelSide;
  readonly #lane: Exclude<Lane, 'both'>;
  readonly #events: ChannelEvents;
  readonly #order: LinkOrder;
  /** The other end. Undefined until the link is accepted. */
  #twin: SimChannel | undefined;
  #isClosed = false;

  /** Written data that exceeds the window. */
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  /** Number of bytes that may be sent before the reader reports room. The last packet may exceed it. */
  #creditBytes = WINDOW_BYTES;
  #isDrainPending = false;
  #isEnding = false;
  #hasSentEnd = false;

  #isPaused = false;
  /** Data that arrived while paused. Invariant: at most the window and one packet. */
  #held: Uint8Array[] = [];
  /** The receiving half of a Yamux stream, as {@link FlowControl} expects it. */
  readonly #window = {
    state: ESTABLISHED,
    recvWindow: WINDOW_BYTES,
    recvWindowCapacity: WINDOW_BYTES,
    getRTT: (): number => -1,
    sendWindowUpdate: (): void => this.#report(),
  };
  #hasEndArrived = false;
  #isEndReported = false;

  readonly isBackground: boolean;
  #isIdle = false;

  constructor(
    side: ChannelSide,
    { priority, isBackground }: Pick<Protocol<never>, 'priority' | 'isBackground'>,
    events: ChannelEvents,
    order: LinkOrder,
  ) {
    this.#order = order;
    this.#side = side;
    this.#lane = priority;
    this.isBackground = isBackground;
    this.#events = events;
    side.channels.add(this);
    side.windows.tune(this.#window);
  }

  /** Whether a dead connection has to be detected within `silenceMs`. */
  get isActive(): boolean {
    return !this.isBackground && !this.#isIdle;
  }

  get roomBytes(): number {
    return Math.max(ROOM_BYTES_MIN, this.#creditBytes - this.#pendingBytes);
  }

  setIdle(isIdle: boolean): void {
    this.#isIdle = isIdle;
  }

  /** Connects this end with `accepted`, the other end. */
  join(accepted: SimChannel): void {
    this.#twin = accepted;
    accepted.#twin = this;
  }

  write(chunks: readonly Uint8Array[]): boolean {
    if (!this.#canSend || this.#isEnding) return true;
    this.#side.onSent();
    this.#reportData();
    const packet = concat(chunks);
    // Released as early as possible, so that code which wrongly uses the memory afterwards fails.
    for (const chunk of chunks) releaseBuffer(chunk);
    this.#pending.push(packet);
    this.#pendingBytes += packet.length;
    this.#pump();
    this.#isDrainPending = this.#pendingBytes >= this.#creditBytes;
    return !this.#isDrainPending;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    if (this.#held.length > 0 || this.#hasEndArrived) this.#soon(() => this.#release());
  }

  closeWrite(): void {
    if (this.#isEnding || !this.#canSend) return;
    this.#isEnding = true;
    this.#pump();
  }

  abort(reason: string): void {
    if (this.#isClosed || !this.#side.process.isAlive) return;
    this.#send(0, (twin) => twin.#onReset(reason));
    this.#drop();
    this.#soon(() => this.#close({ kind: 'reset', reason }));
  }

  /** Ends the channel because the connection has ended. Data that has arrived is delivered first. */
  lost(end: ChannelEnd): void {
    this.#handOver();
    this.#drop();
    this.#close(end);
  }

  #reportData(): void {
    if (this.#lane === 'bulk' && !this.isBackground && this.#isIdle) this.#side.onData();
  }

  get #canSend(): boolean {
    return !this.#isClosed && this.#side.isOpen && this.#side.process.isAlive;
  }

  /** Sends a packet to the other end, which is determined when the packet arrives. */
  #send(bytes: number, deliver: (twin: SimChannel) => void): void {
    const arrive = (): void => {
      if (this.#twin) deliver(this.#twin);
    };
    this.#side.transmit(this.#lane, bytes + FRAME_OVERHEAD_BYTES, arrive, this.#order);
  }

  #pump(): void {
    let first = 0;
    for (; first < this.#pending.length; first++) {
      const packet = this.#pending[first] as Uint8Array;
      if (this.#creditBytes <= 0) break;
      this.#pendingBytes -= packet.length;
      this.#creditBytes -= packet.length;
      this.#send(packet.length, (twin) => twin.#onPacket(packet));
    }
    if (first > 0) this.#pending.splice(0, first);
    if (this.#pending.length === 0 && this.#isEnding && !this.#hasSentEnd) this.#sendEnd();
  }

  #sendEnd(): void {
    this.#hasSentEnd = true;
    this.#send(0, (twin) => twin.#onEnd());
    if (this.#isEndReported) this.#soon(() => this.#close({ kind: 'finished' }));
  }

  #onPacket(packet: Uint8Array): void {
    if (this.#isClosed) return;
    this.#side.process.scheduler.trace.bytes('data', packet);
    this.#reportData();
    if (this.#isPaused || this.#held.length > 0) this.#held.push(packet);
    else this.#take(packet);
  }

  #take(packet: Uint8Array): void {
    this.#window.recvWindowCapacity -= packet.length;
    this.#window.sendWindowUpdate();
    this.#give(packet);
  }

  #report(): void {
    const bytes = this.#window.recvWindow - this.#window.recvWindowCapacity;
    if (bytes <= 0) return;
    this.#window.recvWindowCapacity += bytes;
    this.#send(0, (twin) => twin.#onReport(bytes));
  }

  /** Frees large packets afterwards, so that a reader fails if it keeps a view. For small ones, this would slow down simulations. */
  #give(packet: Uint8Array): void {
    const isStable = packet.length < FREED_BYTES_MIN;
    this.#events.data(packet, isStable);
    if (!isStable) freeMemory(packet);
  }

  #onReport(bytes: number): void {
    if (this.#isClosed) return;
    this.#creditBytes += bytes;
    this.#pump();
    if (!this.#isDrainPending || this.#pendingBytes >= this.#creditBytes) return;
    this.#isDrainPending = false;
    this.#events.drain();
  }

  #onEnd(): void {
    if (this.#isClosed) return;
    this.#hasEndArrived = true;
    this.#release();
  }

  /** Delivers data that was held back until the channel is paused again. If the end has arrived, delivers all data and then the end. */
  #release(): void {
    while ((!this.#isPaused || this.#hasEndArrived) && !this.#isClosed) {
      const packet = this.#held.shift();
      if (packet === undefined) break;
      this.#take(packet);
    }
    if (!this.#hasEndArrived || this.#isEndReported || this.#isClosed) return;
    this.#isEndReported = true;
    this.#events.remoteEnd();
    if (this.#hasSentEnd) this.#soon(() => this.#close({ kind: 'finished' }));
  }

  #onReset(reason: string): void {
    if (this.#isClosed) return;
    this.#handOver();
    this.#drop();
    this.#close({ kind: 'reset', reason: `by the peer: ${reason}` });
  }

  /** Delivers data that was held back even if the channel is paused, because it is about to close. */
  #handOver(): void {
    const held = this.#held;
    this.#held = [];
    for (const packet of held) {
      if (!this.#isClosed) this.#give(packet);
    }
  }

  #soon(action: () => void): void {
    const { process } = this.#side;
    process.scheduler.soon(process, EventKind.notice, action);
  }

  #drop(): void {
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#held = [];
    this.#isEnding = true;
    this.#hasSentEnd = true;
  }

  #close(end: ChannelEnd): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#side.channels.delete(this);
    this.#events.closed(end);
  }
}

/** Copies the chunks into new memory, so that hosts never share memory. */
function concat(chunks: readonly Uint8Array[]): Uint8Array {
  let size = 0;
  for (const chunk of chunks) size += chunk.length;
  const whole = new Uint8Array(size);
  let offset = 0;
  for (const chunk of chunks) {
    whole.set(chunk, offset);
    offset += chunk.length;
  }
  return whole;
}
