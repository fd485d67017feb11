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
