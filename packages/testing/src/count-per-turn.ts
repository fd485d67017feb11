import type { Runtime } from '@mosaik/primitives';

/** Records how often `count` is called in one turn of the event loop, at most. */
export function countPerTurn(runtime: Runtime): { readonly max: number; count(): void } {
  let current = 0;
  const counter = {
    max: 0,
    count() {
      if (current++ === 0)
        runtime.yieldTo(() => {
          current = 0;
        });
      counter.max = Math.max(counter.max, current);
    },
  };
  return counter;
}

/** Like {@link countPerTurn}, for work that takes time: each call of `count` advances the monotonic clock of the runtime by `workMs`. */
export function workPerTurn(runtime: Runtime, workMs: number): ReturnType<typeof countPerTurn> {
  const counter = countPerTurn(runtime);
  const { count } = counter;
  const now = runtime.now.bind(runtime);
  let workedMs = 0;
  runtime.now = () => now() + workedMs;
  counter.count = () => {
    workedMs += workMs;
    count();
  };
  return counter;
}
