/** Counters for the streams of a connection. */
export interface Traffic {
  /** Number of frames sent on control links. Only these count as heartbeats, because the other side reads them at once. */
  controlSent: number;
  /** Number of times that data was received on any link. */
  received: number;
  /** Number of open links that use the connection. */
  linksInUse: number;
  /** Number of these links that are not idle, and of links that this side is opening. */
  linksActive: number;
  /** Called when the connection gets its first active link. */
  onActive: () => void;
  /** Called whenever an idle bulk link sends or receives data. */
  onData: () => void;
  /** Called for any other frame that is sent to the peer while the connection is used only by idle links. */
  onSent: () => void;
  /** Set while the beats rest. Called for each frame, because the kernel sends no keepalive probes while it retransmits data. */
  endRest: (() => void) | undefined;
  /** Traffic of the other connections to the same peer. */
  others: readonly Traffic[];
}

export function createTraffic(): Traffic {
  const ignore = (): void => {};
  const counters = { controlSent: 0, received: 0, linksInUse: 0, linksActive: 0 };
  return { ...counters, onActive: ignore, onSent: ignore, onData: ignore, endRest: undefined, others: [] };
}

/**
 * Reports a frame to all connections to its receiver that only idle links use. Probes use one connection, and idle links may use another:
 * both nodes have dialled at the same time, or a direct connection has replaced a relayed one.
 */
export function reportSent(traffic: Traffic): void {
  traffic.endRest?.();
  if (hasOnlyIdleLinks(traffic)) traffic.onSent();
  for (const other of traffic.others) if (hasOnlyIdleLinks(other)) other.onSent();
}

function hasOnlyIdleLinks({ linksInUse, linksActive }: Traffic): boolean {
  return linksInUse > 0 && linksActive === 0;
}
