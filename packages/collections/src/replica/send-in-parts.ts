import type { MosaikError } from '@mosaik/primitives';

/**
 * Sends independent operations in one command, or in several if that one exceeds `maxCommandBytes`. Work in the background needs this, because
 * it would otherwise repeat the refused command forever.
 */
export async function sendInParts<Operation>(
  operations: readonly Operation[],
  send: (operations: readonly Operation[]) => Promise<unknown>,
): Promise<void> {
  try {
    await send(operations);
  } catch (thrown) {
    if ((thrown as MosaikError).code !== 'ERR_COMMAND_TOO_LARGE' || operations.length <= 1) throw thrown;
    const middle = operations.length >> 1;
    const halves = [operations.slice(0, middle), operations.slice(middle)];
    // An operation that is too large by itself must not delay the others.
    const outcomes = await Promise.allSettled(halves.map((half) => sendInParts(half, send)));
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  }
}
