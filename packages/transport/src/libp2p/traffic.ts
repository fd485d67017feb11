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
}

export function createTraffic(): Traffic {
  return { controlSent: 0, received: 0, linksInUse: 0, linksActive: 0, onActive: () => {} };
}
