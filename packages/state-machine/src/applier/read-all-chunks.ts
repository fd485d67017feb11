import { freeMemory } from '@mosaik/primitives';

type Chunks = AsyncIterable<Uint8Array> & { readonly free: typeof freeMemory };

/**
 * Passes the chunks of a snapshot to `restore`, and then reads those that it has left. Rejects with the error of a failed read, even if
 * `restore` has caught or replaced it. Otherwise a part of the state could count as complete.
 */
export async function readAllChunks(
  chunks: AsyncIterableIterator<Uint8Array>,
  restore: (chunks: Chunks) => Promise<void>,
): Promise<void> {
  let failure: { readonly thrown: unknown } | undefined;
  const next = async (): Promise<IteratorResult<Uint8Array>> => {
    try {
      return await chunks.next();
    } catch (thrown) {
      failure ??= { thrown };
      throw thrown;
    }
  };
  try {
    // The iterator has no `return` method, so that the state machine cannot end the stream early.
    await restore({ [Symbol.asyncIterator]: () => ({ next }), free: freeMemory });
  } catch (thrown) {
    failure ??= { thrown };
  }
  if (failure !== undefined) throw failure.thrown;
  for await (const _ of chunks);
}
