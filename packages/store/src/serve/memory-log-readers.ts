import { type Runtime, sleep, withTimeout } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { Link } from '@mosaik/transport';
import type { ServedLog } from './served-log.ts';

/** Time for which a closing node waits for readers, in ms. Producers wait as long for their consumers. */
const DRAIN_MS = 5_000;
/** Maximum number of times that this wait is extended for mirrors that keep reading. It cannot be aborted, and the process may be killed after 30 s. */
const EXTENSIONS_MAX = 2;
const CHECK_MS = 10;

interface Reader {
  readonly log: ServedLog;
  /** Returns the offset below which everything was sent. */
  readonly position: () => Sequence;
  /** Whether the node of the reader retains the stream, too. */
  readonly isReplica: () => boolean;
}

/** The readers of logs that this node writes in memory. Data that they have not received when the node closes is lost. */
export class MemoryLogReaders {
  readonly #readers = new Map<Link<Uint8Array>, Reader>();

  /** Ignores readers of other logs. */
  add(link: Link<Uint8Array>, reader: Reader): void {
    if (reader.log.isOwn && reader.log.storage.durability === 'memory') this.#readers.set(link, reader);
  }

  delete(link: Link<Uint8Array>): void {
    this.#readers.delete(link);
  }

  /** Waits until the connections have accepted all data for these readers. Returns false if that has taken too long. */
  async drain(runtime: Runtime): Promise<boolean> {
    for (let extensions = 0; this.#readers.size > 0; extensions++) {
      const replicas = [...this.#readers.values()].filter(({ isReplica }) => isReplica());
      const before = replicas.map(({ position }) => position());
      if (await this.#send(runtime)) break;
      const hasAdvanced = replicas.some(({ position }, index) => position() !== before[index]);
      if (!hasAdvanced || extensions === EXTENSIONS_MAX) return false;
    }
    return true;
  }

  async #send(runtime: Runtime): Promise<boolean> {
    const send = async (signal: AbortSignal): Promise<boolean> => {
      while (this.#readers.values().some(({ log, position }) => position() < log.extent.next))
        await sleep(runtime, CHECK_MS, { signal });
      await Promise.allSettled(Array.from(this.#readers.keys(), (link) => link.flushed({ signal })));
      return !signal.aborted;
    };
    return await withTimeout(runtime, { what: 'the readers of a log', timeoutMs: DRAIN_MS }, send).catch(
      () => false,
    );
  }
}
