import { type Runtime, sleep, withTimeout } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { Link } from '@mosaik/transport';
import type { ServedLog } from './served-log.ts';

/** Time for which a closing node waits for readers, in ms. Producers wait as long for their consumers. */
const DRAIN_MS = 5_000;
const CHECK_MS = 10;

/** The readers of logs that this node writes in memory. Data that they have not received when the node closes is lost. */
export class MemoryLogReaders {
  /** For each link, whether it still lacks data. */
  readonly #isBehind = new Map<Link<Uint8Array>, () => boolean>();

  /** Ignores readers of other logs. `position` returns the offset below which everything was sent. */
  add(link: Link<Uint8Array>, log: ServedLog, position: () => Sequence): void {
    if (log.isOwn && log.storage.durability === 'memory')
      this.#isBehind.set(link, () => position() < log.extent.next);
  }

  delete(link: Link<Uint8Array>): void {
    this.#isBehind.delete(link);
  }

  /** Waits until the connections have accepted all data for these readers. Returns false if that has taken too long. */
  async drain(runtime: Runtime): Promise<boolean> {
    if (this.#isBehind.size === 0) return true;
    const send = async (signal: AbortSignal): Promise<boolean> => {
      while (this.#isBehind.values().some((isBehind) => isBehind()))
        await sleep(runtime, CHECK_MS, { signal });
      await Promise.allSettled(Array.from(this.#isBehind.keys(), (link) => link.flushed({ signal })));
      return !signal.aborted;
    };
    return await withTimeout(runtime, { what: 'the readers of a log', timeoutMs: DRAIN_MS }, send).catch(
      () => false,
    );
  }
}
