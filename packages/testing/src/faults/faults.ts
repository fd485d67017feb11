import { InvalidArgumentError } from '@mosaik/primitives';
import type { PathEnd } from '../network/path.ts';
import {
  lossOfConnections,
  oneWay,
  partition,
  type Region,
  refusal,
  type Slowness,
  shareOfPackets,
  slower,
} from './kinds.ts';
import type { Rule, RuleSet } from './rule.ts';

/** An active fault. */
export interface Fault extends Disposable {
  readonly isActive: boolean;
  /** Ends the fault. Packets that it held back are delivered. Has no effect the second time. */
  heal(): void;
}

/** Options of {@link Faults.delaySome}. */
export interface LatePackets {
  /** Share of packets that are delayed, from 0 to 1. */
  readonly share: number;
  /** Delay in ms. Later packets of the same connection wait for a delayed one, as in TCP. */
  readonly byMs: number;
  /** Limits the fault to connections between these hosts. Without it, all hosts are affected. */
  readonly among?: readonly PathEnd[];
}

/** Options of {@link Faults.loseConnections}. */
export interface LostConnections {
  /** Average number of times per minute that each connection is lost. */
  readonly perMinute: number;
  /** Limits the fault to connections between these hosts. Without it, all hosts are affected. */
  readonly among?: readonly PathEnd[];
}

/**
 * Injects faults into a world's network. Faults can be combined. Each adds a rule that changes the paths between hosts. The rules are
 * applied in a fixed order (partition, slow, delay, loss), independent of the order of creation.
 *
 * @example
 * const cut = world.faults.partition([a, b], [c, d, e]);
 * await world.sleep(3_000);
 * cut.heal();
 */
export interface Faults {
  /**
   * Partitions the network: hosts that have no group in common cannot reach each other. A host may be in several groups, so a partition
   * need not be transitive. Hosts in no group are not affected. Packets are held back, as TCP would send them again. They are delivered
   * when the fault is healed, unless the connection was declared silent before.
   */
  partition(...groups: readonly (readonly PathEnd[])[]): Fault;
  /** Separates hosts from all others, but not from each other. */
  isolate(...hosts: readonly PathEnd[]): Fault;
  /** Blocks packets from `from` to `to`, but not in the opposite direction. */
  oneWay(from: PathEnd | readonly PathEnd[], to: PathEnd | readonly PathEnd[]): Fault;
  /** Refuses new connections from `from` to `to` at once, as a firewall that rejects them does. Open connections continue. */
  refuse(from: PathEnd | readonly PathEnd[], to: PathEnd | readonly PathEnd[]): Fault;
  /** Slows the connections between two hosts or groups of hosts, in both directions. */
  slow(a: PathEnd | readonly PathEnd[], b: PathEnd | readonly PathEnd[], by: Slowness): Fault;
  /** Delays a share of the packets. */
  delaySome(late: LatePackets): Fault;
  /** Resets connections at random times. */
  loseConnections(lost: LostConnections): Fault;
  /** Adds a custom rule. */
  add(rule: Rule): Fault;
  /** Heals all faults. */
  clear(): void;
}

/** The parts of a network that faults change. */
interface FaultTarget {
  readonly rules: RuleSet;
  /** Applies changed rules to the network. */
  readonly changed: (what: string) => void;
}

export function createFaults(target: FaultTarget): Faults {
  return new FaultBoard(target);
}

class FaultBoard implements Faults {
  readonly #target: FaultTarget;
  readonly #active = new Set<ActiveFault>();

  constructor(target: FaultTarget) {
    this.#target = target;
  }

  partition(...groups: readonly (readonly PathEnd[])[]): Fault {
    return this.add(partition(groups.map(regionOf)));
  }

  isolate(...hosts: readonly PathEnd[]): Fault {
    const inside = regionOf(hosts);
    return this.add(partition([inside, { has: (place) => !inside.has(place) }]));
  }

  oneWay(from: PathEnd | readonly PathEnd[], to: PathEnd | readonly PathEnd[]): Fault {
    return this.add(oneWay(regionOf(from), regionOf(to)));
  }

  refuse(from: PathEnd | readonly PathEnd[], to: PathEnd | readonly PathEnd[]): Fault {
    return this.add(refusal(regionOf(from), regionOf(to)));
  }

  slow(a: PathEnd | readonly PathEnd[], b: PathEnd | readonly PathEnd[], by: Slowness): Fault {
    return this.add(slower(regionOf(a), regionOf(b), by));
  }

  delaySome({ share, byMs, among }: LatePackets): Fault {
    if (!(share >= 0 && share <= 1))
      throw new InvalidArgumentError('share', 'must be a number from 0 to 1', share);
    return this.add(shareOfPackets({ share, byMs }, among && regionOf(among)));
  }

  loseConnections({ perMinute, among }: LostConnections): Fault {
    return this.add(lossOfConnections(perMinute, among && regionOf(among)));
  }

  add(rule: Rule): Fault {
    const fault = new ActiveFault(() => this.#heal(fault, rule));
    this.#active.add(fault);
    this.#target.rules.add(rule);
    this.#target.changed(rule.stage);
    return fault;
  }

  clear(): void {
    for (const fault of [...this.#active]) fault.heal();
  }

  #heal(fault: ActiveFault, rule: Rule): void {
    this.#active.delete(fault);
    this.#target.rules.remove(rule);
    this.#target.changed(`${rule.stage} healed`);
  }
}

class ActiveFault implements Fault {
  #onHeal: (() => void) | undefined;

  constructor(onHeal: () => void) {
    this.#onHeal = onHeal;
  }

  get isActive(): boolean {
    return this.#onHeal !== undefined;
  }

  heal(): void {
    const onHeal = this.#onHeal;
    this.#onHeal = undefined;
    onHeal?.();
  }

  [Symbol.dispose](): void {
    this.heal();
  }
}

function regionOf(places: PathEnd | readonly PathEnd[]): Region {
  const list = 'name' in places ? [places] : places;
  const names = new Set(list.map((place) => place.name));
  return { has: (place) => names.has(place.name) };
}
