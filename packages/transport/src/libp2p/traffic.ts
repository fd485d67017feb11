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
  /** Called for any other frame that is sent while the connection is used only by idle links. */
  onSent: () => void;
}

export function createTraffic(): Traffic {
  const ignore = (): void => {};
  const counters = { controlSent: 0, received: 0, linksInUse: 0, linksActive: 0 };
  return { ...counters, onActive: ignore, onSent: ignore, onData: ignore };
}
