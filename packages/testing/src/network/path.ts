/** Current properties of the path from one host to another. */
export interface Path {
  /** Whether packets are held back. They are delivered later, as TCP would send them again. */
  blocked: boolean;
  /** Whether new connections are refused, as if no process listened. */
  refused: boolean;
  /** Latency in ms. */
  latencyMs: number;
  /** Maximum additional latency in ms, drawn for each packet. */
  jitterMs: number;
  /** Bandwidth in bytes per second. `Infinity` means no limit. */
  bytesPerSecond: number;
  /** Additional delays for some packets. Later packets of the same connection wait for a delayed one. */
  delays: readonly PacketDelay[];
  /** See {@link PathOptions.linkStallMs}. */
  linkStallMs?: PathOptions['linkStallMs'];
  /** Average number of times per minute that a connection over this path is reset. */
  connectionLossesPerMinute: number;
}

/** A delay for a share of packets, from 0 to 1. */
export interface PacketDelay {
  readonly share: number;
  readonly byMs: number;
}

/** Properties of a network without faults. */
export interface PathOptions {
  /** Latency in one direction, in ms. Default 1. */
  readonly latencyMs?: number | undefined;
  /** Maximum additional latency in ms, drawn for each packet. Default 0.2. */
  readonly jitterMs?: number | undefined;
  /** Bandwidth in bytes per second, for each direction, shared by all connections between two hosts. Default 125 million (1 Gbit/s). */
  readonly bytesPerSecond?: number | undefined;
  /**
   * Returns the longest stall of a link with this protocol id, in ms. Such links stall at random and keep their own order, but other links of
   * the connection overtake them, as on real sockets. Default: no stalls.
   */
  readonly linkStallMs?: ((protocolId: string, priority: 'control' | 'bulk') => number) | undefined;
}

/** A host at one end of a path. */
export interface PathEnd {
  readonly name: string;
}

/** Properties that apply to all paths, or a function that returns those of one. */
export type SimulatedNetworkOptions = PathOptions | ((from: PathEnd, to: PathEnd) => PathOptions);

/** Properties of connections within one host. */
const LOOPBACK: PathOptions = { latencyMs: 0.02, jitterMs: 0.01, bytesPerSecond: 2e9 };

/** Returns the path between two hosts before faults are applied. */
export function basePath(options: SimulatedNetworkOptions, from: PathEnd, to: PathEnd): Path {
  const own = typeof options === 'function' ? options(from, to) : options;
  const { latencyMs = 1, jitterMs = 0.2, bytesPerSecond = 125e6, linkStallMs } = from === to ? LOOPBACK : own;
  const faults = { blocked: false, refused: false, delays: [], connectionLossesPerMinute: 0 };
  return { ...faults, latencyMs, jitterMs, bytesPerSecond, linkStallMs };
}
