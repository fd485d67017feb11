import type { Process } from '../world/process.ts';
import type { Path } from './path.ts';
import type { ArrivalOrder, Line, Packet } from './route.ts';

/** The way from one host to another through a relay. A packet arrives at the relay first, and is lost if its process is dead. */
export class RelayedRoute implements Line {
  readonly #first: Line;
  readonly #second: Line;
  readonly #relay: Process;
  readonly #order: ArrivalOrder = { controlMs: 0, bulkMs: 0 };

  constructor(first: Line, second: Line, relay: Process) {
    this.#first = first;
    this.#second = second;
    this.#relay = relay;
  }

  get path(): Path {
    const [a, b] = [this.#first.path, this.#second.path];
    return {
      blocked: a.blocked || b.blocked,
      refused: false,
      latencyMs: a.latencyMs + b.latencyMs,
      jitterMs: a.jitterMs + b.jitterMs,
      bytesPerSecond: Math.min(a.bytesPerSecond, b.bytesPerSecond),
      delays: [...a.delays, ...b.delays],
      connectionLossesPerMinute: a.connectionLossesPerMinute + b.connectionLossesPerMinute,
    };
  }

  transmit(packet: Packet): void {
    const deliver = (): void => this.#second.transmit(packet);
    this.#first.transmit({ ...packet, link: undefined, order: this.#order, process: this.#relay, deliver });
  }
}
