import { type Runtime, sleep } from '@mosaik/primitives';

interface ResponseOptions<T> {
  readonly budgetMs: number;
  readonly isUseful: (answer: T) => boolean;
  /** Whether a response that is useful ends the wait at once. */
  readonly isEnough?: (answer: T) => boolean;
}

/**
 * Returns the responses that arrived within the wait budget, in the order of the requests. Returns earlier if all
 * requests have settled.
 *
 * If no useful response has arrived within the budget, waits for the first useful one. On a slow network, nearby
 * members that have nothing to offer may respond late as well, and must not end the wait.
 */
export async function firstResponses<T>(
  runtime: Runtime,
  asked: readonly Promise<T | undefined>[],
  { budgetMs, isUseful, isEnough }: ResponseOptions<T>,
): Promise<T[]> {
  const responses: (T | undefined)[] = asked.map(() => undefined);
  const first = Promise.withResolvers<void>();
  const isOver = new AbortController();
  const all = asked.map(async (answer, place) => {
    const value = await answer;
    responses[place] = value;
    if (value !== undefined && isUseful(value)) first.resolve();
    if (value !== undefined && isEnough?.(value)) isOver.abort();
  });
  const budget = sleep(runtime, budgetMs, { signal: isOver.signal }).catch(() => {});
  await Promise.race([Promise.all(all), Promise.all([budget, first.promise])]);
  isOver.abort();
  return responses.filter((answer) => answer !== undefined);
}
