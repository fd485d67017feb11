import type { Child } from '../../child.ts';

/** Default number of members in a group. */
export const MEMBERS = 3;

/** Number of different keys that are written repeatedly. */
const KEYS = 1_000;
export const VALUE: Uint8Array = Buffer.alloc(64, 7);

export function keyOf(index: number): string {
  return `key-${index % KEYS}`;
}

/** Member that a client is connected to. The follower is always the same one. */
export type Place = 'leader' | 'follower';

/** Strong reads are linearizable. Weak reads return the state of the member, which may be old. */
export type Consistency = 'strong' | 'weak';

/** A client of a group, connected to one of its members. */
export interface GroupClient {
  /** Writes `count` commands, with at most `inFlight` pending. Returns acknowledged commands per second. */
  pipelined(count: number, inFlight: number, valueBytes?: number): Promise<number>;
  /** Writes `count` commands sequentially. Returns the latency of each in ms. */
  oneAtATime(count: number): Promise<number[]>;
  /** Writes at a fixed rate. Returns the latency of each command in ms, from the time at which it was due. */
  atRate(perSecond: number, seconds: number): Promise<number[]>;
  /** Reads `count` times sequentially. Returns the latency of each read in ms. */
  queries(consistency: Consistency, count: number): Promise<number[]>;
}

/** Returns the client in a child process. */
export function clientIn(child: Child): GroupClient {
  return {
    pipelined: async (count, inFlight, valueBytes = VALUE.length) =>
      count / ((await child.request('pipelined', count, inFlight, valueBytes)) as number),
    oneAtATime: (count) => child.request('oneAtATime', count) as Promise<number[]>,
    async atRate(perSecond, seconds) {
      // Go programs report failed commands as null.
      const times = (await child.request('atRate', perSecond, seconds)) as (number | null)[];
      return times.map((time) => time ?? Number.POSITIVE_INFINITY);
    },
    queries: (consistency, count) => child.request(`${consistency}Queries`, count) as Promise<number[]>,
  };
}

/** A group of processes that replicates commands. */
export interface GroupContender extends AsyncDisposable {
  readonly name: string;
  at(place: Place): GroupClient;
  /**
   * Kills the leader with SIGKILL. Returns the time until a write is acknowledged again, in ms. Resolves when the killed process has
   * restarted and caught up.
   */
  failover(): Promise<number>;
}
