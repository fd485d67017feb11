import type { Version } from '@mosaik/collections';
import type { NewJob, Writer, Written } from '@mosaik/collections/extension';
import { CommandRejectedError } from '@mosaik/groups/definitions';
import { type SpanOptions, shortId, traced } from '@mosaik/primitives';
import { Batch } from './batch.ts';
import { sizeOfJobs } from './operation-size.ts';
import type { Sender } from './ordered-sender.ts';

/** Result of a call that adds jobs. */
interface Added {
  readonly version: Version;
  /** The ids that the queue contained before the call. */
  readonly existing: readonly string[] | undefined;
}

/** Adds jobs to a queue. Calls in one turn of the event loop share a command. */
export class AddedJobs {
  readonly #writer: Writer;
  readonly #sender: Sender;
  readonly #batch: Batch<readonly NewJob[], Written>;
  readonly #span: SpanOptions;

  constructor(writer: Writer, sender: Sender) {
    this.#sender = sender;
    this.#writer = writer;
    this.#span = {
      kind: 'INTERNAL',
      attributes: writer.live && { 'mosaik.group': shortId(writer.live.group) },
    };
    this.#batch = new Batch({ writer, send: (calls) => sender.run([{ type: 'addJobsOfCalls', calls }]) });
  }

  /** Adds the jobs of one call: all of them or, if the queue is full, none. */
  async add(jobs: readonly NewJob[], signal: AbortSignal | undefined): Promise<Added> {
    // A transaction applies each write at once, and fails as a whole. A call with a signal can be withdrawn, so it has a command of its own.
    if (this.#writer.live === undefined || signal !== undefined) {
      this.flush();
      const { version, results } = await this.#sender.run([{ type: 'addJobs', jobs }], { signal });
      return { version, existing: results[0]?.ids };
    }
    // The shared command belongs to no trace, so each call has its own span for it.
    const [{ version, results }, index] = await traced('commit', this.#span, () =>
      this.#batch.add(jobs, sizeOfJobs(jobs)),
    );
    const { ids, full } = results[0]?.calls?.[index] ?? {};
    if (full !== undefined) throw new CommandRejectedError('full', full);
    return { version, existing: ids };
  }

  /** Sends the jobs that were added in this turn. */
  flush(): void {
    // The batched jobs belong to other callers, which must not fail because of a mistake in a transaction.
    this.#writer.live?.requireOutsideTransaction();
    this.#batch.flush();
  }
}
