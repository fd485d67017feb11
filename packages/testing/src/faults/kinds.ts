import type { PacketDelay, Path, PathEnd } from '../network/path.ts';
import type { Rule } from './rule.ts';

/** A set of hosts. */
export interface Region {
  has(place: PathEnd): boolean;
}

/** How much slower a path becomes. */
export interface Slowness {
  /** Added to the latency, in milliseconds. */
  readonly latencyMs?: number;
  /** Added to the jitter, in milliseconds. */
  readonly jitterMs?: number;
  /** Maximum bandwidth, in bytes per second. */
  readonly bytesPerSecond?: number;
}

/** Blocks packets between two hosts if each is in a group but no group contains both. */
export function partition(groups: readonly Region[]): Rule {
  const isCut = (from: PathEnd, to: PathEnd): boolean => {
    if (from === to) return false;
    const ofFrom = groups.filter((group) => group.has(from));
    const isToNamed = groups.some((group) => group.has(to));
    return ofFrom.length > 0 && isToNamed && !ofFrom.some((group) => group.has(to));
  };
  return {
    stage: 'partition',
    refine(path, from, to) {
      if (isCut(from, to)) path.blocked = true;
    },
  };
}

/** Blocks one direction. */
export function oneWay(blockedFrom: Region, blockedTo: Region): Rule {
  return {
    stage: 'partition',
    refine(path, from, to) {
      if (from !== to && blockedFrom.has(from) && blockedTo.has(to)) path.blocked = true;
    },
  };
}

/** Refuses new connections in one direction. */
export function refusal(refusedFrom: Region, refusedTo: Region): Rule {
  return {
    stage: 'partition',
    refine(path, from, to) {
      if (from !== to && refusedFrom.has(from) && refusedTo.has(to)) path.refused = true;
    },
  };
}

/** Slows paths between two regions, in both directions. */
export function slower(a: Region, b: Region, by: Slowness): Rule {
  return {
    stage: 'slow',
    refine(path, from, to) {
      if (!((a.has(from) && b.has(to)) || (b.has(from) && a.has(to)))) return;
      path.latencyMs += by.latencyMs ?? 0;
      path.jitterMs += by.jitterMs ?? 0;
      path.bytesPerSecond = Math.min(path.bytesPerSecond, by.bytesPerSecond ?? Number.POSITIVE_INFINITY);
    },
  };
}

/** Delays a share of packets. */
export function shareOfPackets(delay: PacketDelay, among: Region | undefined): Rule {
  return within(among, 'delay', (path) => {
    path.delays = [...path.delays, delay];
  });
}

/** Resets connections at random times. */
export function lossOfConnections(perMinute: number, among: Region | undefined): Rule {
  // Half the rate per path, because each connection uses two paths.
  return within(among, 'loss', (path) => {
    path.connectionLossesPerMinute += perMinute / 2;
  });
}

function within(among: Region | undefined, stage: Rule['stage'], change: (path: Path) => void): Rule {
  return {
    stage,
    refine(path, from, to) {
      if (among === undefined || (among.has(from) && among.has(to))) change(path);
    },
  };
}
