import type { Collections, OpenCollectionOptions } from '@mosaik/collections';
import type { Groups, GroupsOptions } from '@mosaik/groups';
import { ClosedError, type DeferredModule, deferredModule } from '@mosaik/primitives';
import type { Queues } from '@mosaik/queues';
import type * as Replication from './replication.ts';

type Parts = Replication.ReplicationParts;

/** The code that runs groups and collections. It is a quarter of the code of a node, and many nodes need none of it. */
export const replicationModule: DeferredModule<typeof Replication> = deferredModule(
  () => import('./replication.ts'),
);

const NO_GROUPS: Groups['joined'] = new Map();

/** Creates the parts of a node that replicate state. Unless their code is loaded already, the first `join` or `open` loads it. */
export function createReplication(
  options: GroupsOptions,
  module: DeferredModule<typeof Replication> = replicationModule,
): Parts {
  if (module.loaded !== undefined) return module.loaded.createReplication(options);
  const deferred = new DeferredParts(async () => (await module.load()).createReplication(options));
  const closeGroups: Groups['close'] = (waiting) => deferred.closeLast(({ groups }) => groups.close(waiting));
  const closeCollections: Collections['close'] = (waiting) =>
    deferred.close(({ collections }) => collections.close(waiting));
  const closeQueues: Queues['close'] = () => deferred.close(({ queues }) => queues.close());
  const open = (definition: never, given?: OpenCollectionOptions): Promise<unknown> =>
    deferred.call(given, ({ collections }, copy) => collections.open(definition, copy as never));
  return {
    groups: {
      join: (given) => deferred.call(given, ({ groups }, copy) => groups.join(copy)),
      get joined() {
        return deferred.parts?.groups.joined ?? NO_GROUPS;
      },
      close: closeGroups,
      [Symbol.asyncDispose]: () => closeGroups(),
    },
    collections: {
      open: open as Collections['open'],
      close: closeCollections,
      [Symbol.asyncDispose]: () => closeCollections(),
    },
    queues: {
      open: (definition, given) => deferred.call(given, ({ queues }, copy) => queues.open(definition, copy)),
      close: closeQueues,
      [Symbol.asyncDispose]: closeQueues,
    },
    gauges: { [Symbol.dispose]: () => deferred.parts?.gauges[Symbol.dispose]() },
  };
}

/** Creates the parts for the first call that needs them. Calls that are made in the meantime run afterwards, in their order. */
class DeferredParts {
  parts: Parts | undefined;
  readonly #create: () => Promise<Parts>;
  #creating: Promise<Parts> | undefined;
  #isClosed = false;

  constructor(create: () => Promise<Parts>) {
    this.#create = create;
  }

  /** @throws {ClosedError} when the groups were closed before the parts were needed. */
  async call<Options, Result>(
    options: Options,
    run: (parts: Parts, options: Options) => Promise<Result>,
  ): Promise<Result> {
    if (this.parts !== undefined) return run(this.parts, options);
    if (this.#isClosed) throw new ClosedError('the groups of this node are closed');
    const copy = copyOptions(options);
    this.#creating ??= this.#createOnce();
    return this.#creating.then((parts) => run(parts, copy));
  }

  /** Closes a part if it exists or is being created. */
  async close(closePart: (parts: Parts) => Promise<void>): Promise<void> {
    if (this.parts !== undefined) return closePart(this.parts);
    await this.#creating?.then(closePart, () => {});
  }

  /** Like `close`, for the part without which the others cannot be used. */
  closeLast(closePart: (parts: Parts) => Promise<void>): Promise<void> {
    this.#isClosed = true;
    return this.close(closePart);
  }

  async #createOnce(): Promise<Parts> {
    try {
      this.parts = await this.#create();
      return this.parts;
    } finally {
      // A page may be offline. The next call then tries again.
      this.#creating = undefined;
    }
  }
}

/** The caller may change the options, or erase the bytes of the key, while its call waits. */
function copyOptions<Options>(options: Options): Options {
  if (typeof options !== 'object' || options === null) return options;
  const { key } = options as { readonly key?: unknown };
  return key instanceof Uint8Array ? { ...options, key: Uint8Array.from(key) } : { ...options };
}
