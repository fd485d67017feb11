import type { CursorPosition } from './cursor.ts';

/** Number of ended logs that a cursor keeps although no replica has them. They take about 500 KiB, half of the default size of a command. */
export const ENDED_LOGS_KEPT = 4_096;

/** The positions in logs whose end a replay has reported. A replay reads such a log again only if it continues after its position. */
export class EndedLogs {
  /** By the key of the log, from the oldest to the newest. */
  readonly #positions = new Map<string, CursorPosition>();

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
    this.#positions.delete(key);
  }

  add(key: string, position: CursorPosition): void {
    this.#positions.set(key, position);
  }

  /** Removes the oldest logs that are not offered. The newer ones stay, because a mirror that is offline may return with them. */
  prune(offered: ReadonlyMap<string, unknown>): void {
    if (this.#positions.size <= ENDED_LOGS_KEPT) return;
    const unoffered = [...this.#positions.keys()].filter((key) => !offered.has(key));
    for (const key of unoffered.slice(0, -ENDED_LOGS_KEPT)) this.#positions.delete(key);
  }
}
