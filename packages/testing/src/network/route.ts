import { EventKind } from '../clock/event-kind.ts';
import type { Scheduler } from '../clock/scheduler.ts';
import type { Random } from '../random/sfc32.ts';
import type { Process } from '../world/process.ts';
import type { Path } from './path.ts';

/** Priority of a packet. `control` does not wait for `bulk`. `both` is delivered after all earlier packets of both. */
export type Lane = 'control' | 'bulk' | 'both';

/** Arrival times of the last packets of a connection. Later packets of the same lane do not arrive earlier. */
export interface ArrivalOrder {
  controlMs: number;
  bulkMs: number;
  /** The latest arrival time of a packet of a stalled link. Only the end of the connection waits for it. */
  stalledMs?: number;
}

/** One direction of a link. */
export interface LinkOrder {
  readonly protocolId: string;
  /** Time before which no packet of the link arrives. */
  stalledUntilMs: number;
}

/** Share of the packets that stall their link, if links stall and it is not stalled yet. */
const STALL_SHARE = 0.3;

/** A packet in flight. */
export interface Packet {
  readonly bytes: number;
  readonly lane: Lane;
  readonly order: ArrivalOrder;
  readonly link?: LinkOrder | undefined;
  /** The receiving process. The packet is delayed while it is stalled, and lost when it is dead. */
  readonly process: Process;
  readonly deliver: () => void;
}

/** Carries packets from one host to another, directly or through a relay. */
export interface Line {
  readonly path: Path;
  transmit(packet: Packet): void;
}

/** Size of a packet's Ethernet, IP and TCP headers, including the acknowledgement. */
const OVERHEAD_BYTES = 80;

/** Traffic on all routes. */
export interface RouteStats {
  packets: number;
  bytes: number;
}

/** The path from one host to another, with the packets on it and those that are held back. */
export class Route implements Line {
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #stats: RouteStats;
  #path: Path;
  #held: Packet[] = [];
  /** Times at which the line is free again for each lane. */
  #controlFreeMs = 0;
  #bulkFreeMs = 0;

  constructor(options: { scheduler: Scheduler; random: Random; path: Path; stats: RouteStats }) {
    this.#scheduler = options.scheduler;
    this.#random = options.random;
    this.#path = options.path;
    this.#stats = options.stats;
  }

  get path(): Path {
    return this.#path;
  }

  /** Number of packets that are held back. */
  get heldPackets(): number {
    return this.#held.length;
  }

  /** Changes the properties of the path. If it is no longer blocked, packets that were held back are sent in order. */
  change(path: Path): void {
    this.#path = path;
    if (path.blocked) return;
    const held = this.#held;
    this.#held = [];
    for (const packet of held) this.#depart(packet);
  }

  /** Drops the packets that are held back, because the machine that would send them again has lost power. */
  dropHeld(): void {
    this.#held = [];
  }

  transmit(packet: Packet): void {
    if (this.#path.blocked) this.#held.push(packet);
    else this.#depart(packet);
  }

  #depart(packet: Packet): void {
    this.#stats.packets++;
    this.#stats.bytes += packet.bytes;
    const { latencyMs, jitterMs } = this.#path;
    const onWireMs = this.#occupyLine(packet);
    const extraMs = jitterMs > 0 ? jitterMs * this.#random.next() : 0;
    const dueMs = onWireMs + latencyMs + extraMs + this.#randomDelayMs();
    const arrivalMs = this.#stall(packet, keepOrder(packet, dueMs));
    this.#scheduler.at(arrivalMs, packet.process, EventKind.packet, packet.deliver);
  }

  /** Returns the arrival time of a packet after the stalls of its link. */
  #stall({ lane, link, order }: Packet, dueMs: number): number {
    if (lane === 'both') return Math.max(dueMs, order.stalledMs ?? 0);
    if (link === undefined) return dueMs;
    if (dueMs <= link.stalledUntilMs) return link.stalledUntilMs;
    const maxMs = this.#path.linkStallMs?.(link.protocolId, lane) ?? 0;
    if (maxMs === 0 || this.#random.next() >= STALL_SHARE) return dueMs;
    link.stalledUntilMs = dueMs + maxMs * this.#random.next();
    order.stalledMs = Math.max(order.stalledMs ?? 0, link.stalledUntilMs);
    return link.stalledUntilMs;
  }

  /** Returns when the last byte has been sent. Control packets wait only for each other, and bulk packets for both. */
  #occupyLine({ bytes, lane }: Packet): number {
    const { nowMs } = this.#scheduler;
    const takesMs = ((bytes + OVERHEAD_BYTES) * 1000) / this.#path.bytesPerSecond;
    const isUrgent = lane === 'control';
    const startMs = Math.max(nowMs, isUrgent ? this.#controlFreeMs : this.#bulkFreeMs);
    if (isUrgent) {
      this.#controlFreeMs = startMs + takesMs;
      this.#bulkFreeMs = Math.max(nowMs, this.#bulkFreeMs) + takesMs;
    } else {
      this.#bulkFreeMs = startMs + takesMs;
    }
    return startMs + takesMs;
  }

  #randomDelayMs(): number {
    let sumMs = 0;
    for (const { share, byMs } of this.#path.delays) {
      if (this.#random.next() < share) sumMs += byMs;
    }
    return sumMs;
  }
}

/** Returns the arrival time of a packet, so that it does not overtake earlier ones. */
function keepOrder({ lane, order }: Packet, dueMs: number): number {
  let arrivalMs = dueMs;
  if (lane !== 'bulk') arrivalMs = Math.max(arrivalMs, order.controlMs);
  if (lane !== 'control') arrivalMs = Math.max(arrivalMs, order.bulkMs);
  if (lane !== 'bulk') order.controlMs = arrivalMs;
  if (lane !== 'control') order.bulkMs = arrivalMs;
  return arrivalMs;
}
