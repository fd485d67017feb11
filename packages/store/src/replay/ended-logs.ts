import type { CursorPosition } from './cursor.ts';

/** Number of ended logs that a cursor keeps although no replica has them. They take about 500 KiB, half of the default size of a command. */
export const ENDED_LOGS_KEPT = 4_096;
/** Number of ended logs above which they are pruned although a replica has not answered. A cursor with many more would exceed the size of a command. */
const ENDED_LOGS_MAX = 6_144;
/** A log counts as offered until this many further ones have ended. */
const OFFERED_FOR_ENDS = 1_024;

/** The positions in logs whose end a replay has reported. A replay reads such a log again only if it continues after its position. */
export class EndedLogs {
  /** By the key of the log, from the oldest to the newest. */
  readonly #positions = new Map<string, CursorPosition>();
  /** For the logs that a replica has offered since their end, the value of `#ends` at the last time. */
  readonly #offeredAt = new Map<string, number>();
  /** Number of logs that were added. */
  #ends = 0;

  get positions(): Iterable<CursorPosition> {
    return this.#positions.values();
  }

  has(key: string): boolean {
    return this.#positions.has(key);
  }

  get(key: string): CursorPosition | undefined {
    return this.#positions.get(key);
  }

  delete(key: string): void {
    this.#offeredAt.delete(key);
    this.#positions.delete(key);
  }

  add(key: string, position: CursorPosition): void {
    this.#ends++;
    this.#positions.set(key, position);
  }

  /**
   * Removes the oldest logs that are not offered. The newer ones stay, because a mirror that is offline may return with them. So do those that
   * were offered recently, because a full mirror has only the oldest logs.
   *
   * @param hasAllOffers whether `offered` contains the logs of all replicas.
   */
  prune(offered: ReadonlyMap<string, unknown>, hasAllOffers: boolean): void {
    if (offered.size === 0) return;
    for (const key of offered.keys()) if (this.#positions.has(key)) this.#offeredAt.set(key, this.#ends);
    if (this.#positions.size <= (hasAllOffers ? ENDED_LOGS_KEPT : ENDED_LOGS_MAX)) return;
    const isOld = (key: string): boolean =>
      this.#ends - (this.#offeredAt.get(key) ?? Number.NEGATIVE_INFINITY) > OFFERED_FOR_ENDS;
    for (const key of [...this.#positions.keys()].filter(isOld).slice(0, -ENDED_LOGS_KEPT)) this.delete(key);
  }
}
