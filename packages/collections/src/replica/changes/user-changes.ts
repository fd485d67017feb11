import type { Runtime } from '@mosaik/primitives';
import type { Notice } from '../../collection.ts';
import type { Kind } from '../../definition.ts';
import { versionOf } from '../../version.ts';
import { endLater } from '../end-later.ts';
import type { ChangeSubscription } from './change-subscription.ts';

/** Ends the subscription of an iterator that was dropped without `return`. Otherwise it would collect changes until the handle is closed. */
const abandoned = new FinalizationRegistry<ChangeSubscription>((subscription) => subscription.end());

/** Not a generator function, because the subscription must start before the first call of `next`. */
export function userChanges<Change>(
  kind: Kind<unknown, unknown, Change>,
  subscription: ChangeSubscription,
  { runtime, signal }: { readonly runtime: Runtime; readonly signal: AbortSignal | undefined },
): AsyncIterableIterator<Change | Notice, undefined> {
  // A pending `next` keeps this object alive, also if the caller has dropped the iterator.
  const reader = { subscription };
  abandoned.register(reader, subscription);
  // A signal fires only once, so ending at once then cannot keep a loop in microtasks.
  let unfired = signal?.aborted === true ? undefined : signal;
  const finish = async (): Promise<IteratorReturnResult<undefined>> => {
    reader.subscription.end();
    reader.subscription.takeFailure();
    return { done: true, value: undefined };
  };
  const iterator: AsyncIterableIterator<Change | Notice, undefined> = {
    async next() {
      const item = await subscription.next();
      if (item === undefined) {
        if (unfired?.aborted === true) unfired = undefined;
        else await endLater(runtime);
        const failure = subscription.takeFailure();
        if (failure !== undefined) throw failure;
        return await finish();
      }
      if (item.type !== 'change') return { done: false, value: item };
      const { lineage, at } = item.change;
      const version = versionOf({ lineage, at, seen: item.seen });
      try {
        return { done: false, value: kind.change(item.change, version) };
      } catch (thrown) {
        return { done: false, value: { type: 'invalid', error: thrown as Error, version } };
      }
    },
    return: finish,
    [Symbol.asyncIterator]: () => iterator,
  };
  return iterator;
}
