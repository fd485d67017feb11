import type { PathOptions } from '../../slow-path.ts';
import type { FlowName } from './flows.ts';

type FlowCounts = Partial<Record<FlowName, number>>;

export interface SaturatingLoad extends PathOptions {
  /** The flows from the server to the client. */
  readonly server: FlowCounts;
  /** The flows in the other direction. */
  readonly client?: FlowCounts;
  /** Whether the nodes use WebSockets instead of plain TCP. */
  readonly hasWebSockets?: boolean;
  /** Whether the slow path leads to a relay. The server then does not listen, and has a fast connection to the relay. */
  readonly hasRelay?: boolean;
}

const SLOW = { bytesPerSecond: 100_000, rttMs: 20 };
const MEDIUM = { bytesPerSecond: 1_000_000, rttMs: 20 };

/** The loads, by the names of their results. */
export const loads: Readonly<Record<string, SaturatingLoad>> = {
  '100kB-6': { ...SLOW, server: { busyStream: 6 } },
  '100kB-6-websocket': { ...SLOW, server: { busyStream: 6 }, hasWebSockets: true },
  '100kB-6-relay': { ...SLOW, server: { busyStream: 6 }, hasRelay: true },
  '100kB-map': { ...SLOW, server: { busyMap: 1 } },
  '100kB-calls': { ...SLOW, server: { busyFunction: 2 } },
  '100kB-mixed': { ...SLOW, server: { busyMap: 1, busyStream: 2, replay: 1 } },
  '1MB-150': { ...MEDIUM, server: { busyStream: 150 } },
  '1MB-both-ways': { ...MEDIUM, server: { busyStream: 6 }, client: { busyStream: 6 } },
  '1MB-replays': { ...MEDIUM, server: { replay: 20 } },
  '1MB-maps': { ...MEDIUM, server: { busyMap: 60, busyQueue: 1 } },
  '1MB-joins': { ...MEDIUM, server: { joinedMap: 40 } },
  '10MB-distant': { bytesPerSecond: 10_000_000, rttMs: 200, server: { busyStream: 1 } },
};
