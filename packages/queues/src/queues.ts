import type { Collection, Collections, Notice, OpenCollectionOptions } from '@mosaik/collections';
import { closeWorkers } from '@mosaik/collections/extension';
import { InvalidArgumentError } from '@mosaik/primitives';
import type { QueueDefinition } from './definition.ts';
import type { JobEvent } from './events.ts';
import type { JobReads } from './reads.ts';
import type { JobWrites } from './writes.ts';

/** A queue that is opened on this node. `changes()` yields its events. */
export type JobQueue<Data, Result> = Collection<JobReads<Data, Result>, JobEvent<Data, Result>> &
  JobReads<Data, Result> &
  JobWrites<Data, Result>;

/** An item of the events of a queue. */
export type QueueEvent<Data, Result> = JobEvent<Data, Result> | Notice;

/** Options for opening a queue. */
export type OpenQueueOptions = Omit<OpenCollectionOptions, 'role'>;

/** The job queues of a node. */
export interface Queues extends AsyncDisposable {
  /**
   * Opens a queue, and creates it if it does not exist. Resolves when this node has received its state.
   *
   * @throws {InvalidArgumentError} when the definition is not that of a queue.
   * @throws the same errors as `collections.open`.
   */
  open<Data, Result>(
    definition: QueueDefinition<Data, Result>,
    options?: OpenQueueOptions,
  ): Promise<JobQueue<Data, Result>>;
  /** Closes the workers of this node, including those of queues in spaces. `work` throws until they have closed. The queues stay open. */
  close(): Promise<void>;
}

/** Creates the job queues of a node. */
export function createQueues({ collections }: { readonly collections: Collections }): Queues {
  const close = (): Promise<void> => closeWorkers(collections);
  return {
    async open(definition, options) {
      // Programs without types may pass another definition, or a name.
      const type: string | undefined = definition?.kind?.type;
      if (type !== 'queue')
        throw new InvalidArgumentError(
          'definition',
          'must be a queue, such as queue("emails")',
          type ?? definition,
          {
            remedy: 'Open other collections and spaces with collections.open',
          },
        );
      return await collections.open(definition, options);
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}
