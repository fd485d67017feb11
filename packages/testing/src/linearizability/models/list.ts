import { deterministic, type Model } from '../model.ts';

/** Operations of a list. */
export type ListInput<T> =
  { readonly type: 'push' | 'unshift'; readonly value: T } | { readonly type: 'pop' | 'shift' | 'read' };

/** `pop` and `shift` return the removed element, `read` the whole list, and the others nothing. */
export type ListOutput<T> = T | readonly T[] | undefined;

/** Creates the model of a list with access at both ends. */
export function listModel<T>(): Model<readonly T[], ListInput<T>, ListOutput<T>> {
  return deterministic<readonly T[], ListInput<T>, ListOutput<T>>({
    init: () => [],
    apply(state, input) {
      switch (input.type) {
        case 'push':
          return { state: [...state, input.value], output: undefined };
        case 'unshift':
          return { state: [input.value, ...state], output: undefined };
        case 'pop':
          return { state: state.slice(0, -1), output: state.at(-1) };
        case 'shift':
          return { state: state.slice(1), output: state[0] };
        case 'read':
          return { state, output: state };
      }
    },
  });
}
