import { requireWaitOptions } from '@mosaik/primitives';
import type { SpaceMembers, SpaceParts } from '../space.ts';
import { spaceRuntimes } from '../space-runtime.ts';
import { rejectLater, withPacedErrors } from './end-later.ts';
import { type CollectionHandleOptions, createHandle, startCollection } from './handle.ts';
import { lazyParts } from './lazy-parts.ts';
import { Transactions } from './transaction.ts';

/** Creates the public handle of a space, which contains a handle for each collection. */
export function createSpace(given: SpaceParts, options: Omit<CollectionHandleOptions, 'in'>): object {
  const { replica, why, recover, close } = options;
  const parts = { ...given };
  const transactions = new Transactions(parts, options);
  const writes: Pick<SpaceMembers<SpaceParts>, 'transact'> = {
    async transact(change, waiting) {
      requireWaitOptions(waiting);
      return await rejectLater(replica.runtime, () => transactions.run(change as never, waiting));
    },
  };
  withPacedErrors(replica.runtime, writes);
  const members: Omit<SpaceMembers<SpaceParts>, 'transact'> = {
    id: replica.group.id,
    durability: replica.group.durability,
    get version() {
      return replica.version;
    },
    fresh: (waiting) => replica.fresh(waiting),
    why,
    recover,
    close,
    [Symbol.asyncDispose]: close,
  };
  const handles = lazyParts(parts, (part) => createHandle(part, { ...options, in: part.name }));
  for (const [name, part] of Object.entries(parts)) {
    Object.defineProperty(members, name, { get: () => handles[name], enumerable: true });
    if (part.kind.start !== undefined) startCollection(part.kind, { ...options, in: part.name });
  }
  spaceRuntimes.set(members, replica.runtime);
  return options.isWriter ? Object.assign(members, writes) : members;
}
