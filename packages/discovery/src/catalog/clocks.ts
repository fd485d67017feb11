import { durationText, type PeerId, type Runtime, shortId } from '@mosaik/primitives';

/** Difference between the wall clocks of a connected peer and of this node. Either of them may be wrong. */
export interface PeerClock {
  readonly peer: PeerId;
  /** How far the peer's clock is ahead of this node's clock, in ms; negative when it is behind. */
  readonly aheadMs: number;
}

/** Describes the difference between two clocks in a sentence. */
export function clockText({ peer, aheadMs }: PeerClock): string {
  const difference = `${durationText(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
  return `the clock of ${shortId(peer)} is ${difference} the clock of this machine`;
}

/** Number of offsets around their median that can be the median of all clocks, when two further ones are added. */
const MIDDLE_OFFSETS = 6;

/** Compares the wall clocks of the connected peers with that of this node. */
export class Clocks {
  readonly #runtime: Runtime;
  readonly #toleranceMs: number;
  /**
   * Differences between the wall clocks of peers and the monotonic clock of this node. Because the monotonic clock never jumps, a change of
   * this node's own wall clock shows at once.
   */
  readonly #offsets = new Map<PeerId, number>();
  /** The offsets in ascending order, until a clock is read. Each check of a ticket or pass reads the time, and so does each disconnect. */
  #sorted: number[] | undefined;
  /**
   * Difference between the correct time and the monotonic clock, as of the last disconnect. Set if this node's own clock was wrong then.
   * Without it, a node that loses all of its connections would use its wrong clock again.
   */
  #correctMs: number | undefined;
  /** Value of {@link Clocks.ownMs} when the last answered probe was sent, or else at the first reading. */
  #ownAtReadMs: number | undefined;

  constructor(runtime: Runtime, toleranceMs: number) {
    this.#runtime = runtime;
    this.#toleranceMs = toleranceMs;
  }

  /** This node's wall clock as an integer, as probes carry it. */
  get wallMs(): number {
    return Math.max(0, Math.floor(this.#runtime.wallNow()));
  }

  /**
   * Records the wall clock that a peer has sent. For an answer, `ownAtProbeMs` is {@link Clocks.ownMs} at the time of the probe. Only an
   * answer to a later probe shows that a jump was not caused by sleep, because any other message may have waited in the socket.
   */
  read(peer: PeerId, wallMs: number, ownAtProbeMs?: number): void {
    this.#offsets.set(peer, wallMs - this.#runtime.now());
    this.#sorted = undefined;
    this.#ownAtReadMs = ownAtProbeMs ?? this.#ownAtReadMs ?? this.ownMs;
  }

  /** Whether a peer's clock seems to have gone back. A message that was delayed by a suspension of this process looks the same. */
  seemsSetBack(peer: PeerId, wallMs: number): boolean {
    const offsetMs = this.#offsets.get(peer) ?? Number.NEGATIVE_INFINITY;
    return wallMs - this.#runtime.now() < offsetMs - this.#toleranceMs;
  }

  /** Removes the clock of a peer that has disconnected. */
  forget(peer: PeerId): void {
    const { aheadMs } = this;
    // The monotonic clock stops while a machine is suspended. All peers then seem to be behind until their clocks are read again.
    const isOutdated = Math.abs(this.ownMs - (this.#ownAtReadMs ?? this.ownMs)) > this.#toleranceMs;
    this.#correctMs = aheadMs === 0 || isOutdated ? undefined : this.ownMs - aheadMs;
    const offsetMs = this.#offsets.get(peer);
    if (offsetMs !== undefined) this.#sorted?.splice(this.#sorted.indexOf(offsetMs), 1);
    this.#offsets.delete(peer);
  }

  /** The wall clock of this node, corrected when most clocks agree that it is wrong. */
  get nowMs(): number {
    return this.#runtime.wallNow() - this.aheadMs;
  }

  /**
   * The time with which passes are compared. A node without neighbours uses its own clock if its pass has expired by the corrected one.
   * Otherwise a wrong correction would make it refuse all peers, whose clocks it needs for a better one.
   */
  nowMsForPasses(ownPassEndsAtMs: number = Number.POSITIVE_INFINITY): number {
    const { nowMs } = this;
    const isLockedOut = this.#offsets.size === 0 && nowMs > ownPassEndsAtMs;
    return isLockedOut ? Math.min(nowMs, this.#runtime.wallNow()) : nowMs;
  }

  /**
   * How far the clock of this node is ahead of the median of all clocks, including its own, in ms. Returns 0 within the tolerance. Without a
   * majority, the last known difference counts, or else 0: of two clocks that differ, either may be wrong.
   */
  get aheadMs(): number {
    const ownMs = this.ownMs;
    this.#sorted ??= [...this.#offsets.values()].sort((a, b) => a - b);
    const spreadMs = Math.max(ownMs - (this.#sorted[0] ?? ownMs), (this.#sorted.at(-1) ?? ownMs) - ownMs);
    // Usually all clocks agree, and no median is needed.
    if (this.#correctMs === undefined && spreadMs <= this.#toleranceMs) return 0;
    const known = this.#correctMs === undefined ? [] : [this.#correctMs - ownMs];
    const all = [0, ...known];
    for (const offsetMs of middleOf(this.#sorted)) all.push(offsetMs - ownMs);
    all.sort((a, b) => a - b);
    const lower = all[(all.length - 1) >> 1] as number;
    const upper = all[all.length >> 1] as number;
    const medianMs = Math.min(Math.max(known[0] ?? 0, lower), upper);
    return Math.abs(medianMs) > this.#toleranceMs ? -medianMs : 0;
  }

  /** Clocks that differ by more than the tolerance, in ascending order of the difference. */
  wrong(): readonly PeerClock[] {
    return this.#all().filter(({ aheadMs }) => Math.abs(aheadMs) > this.#toleranceMs);
  }

  /** Difference between this node's wall clock and its monotonic clock. */
  get ownMs(): number {
    return this.#runtime.wallNow() - this.#runtime.now();
  }

  #all(): PeerClock[] {
    const ownMs = this.ownMs;
    const clocks = Array.from(this.#offsets, ([peer, offsetMs]) => ({ peer, aheadMs: offsetMs - ownMs }));
    return clocks.sort((a, b) => a.aheadMs - b.aheadMs || (a.peer < b.peer ? -1 : 1));
  }
}

function middleOf(offsets: readonly number[]): readonly number[] {
  const outer = Math.max(0, (offsets.length - MIDDLE_OFFSETS) >> 1);
  return offsets.slice(outer, offsets.length - outer);
}
