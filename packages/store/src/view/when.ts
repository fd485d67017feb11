import { type Condition, type StreamId, type WatchSource, watchCondition } from '@mosaik/primitives';
import { checkCursor } from '../replay/cursor.ts';
import { ViewPositions } from './positions.ts';
import type { ViewWhen } from './view.ts';

interface ViewState {
  readonly name: string;
  readonly stream: StreamId;
  /** Changes whenever one of the functions may return something else. */
  readonly watch: WatchSource<number>;
  readonly failure: () => Error | undefined;
  readonly isCaughtUp: () => boolean;
  readonly positions: () => ViewPositions;
}

/** Returns the conditions of a view. */
export function whenOfView({ name, stream, watch, failure, isCaughtUp, positions }: ViewState): ViewWhen {
  const conditionOf = (check: () => boolean, description: string): Condition =>
    watchCondition({ closed: `the view ${name} is closed`, failure, watch, check, description });
  return {
    caughtUp: () => conditionOf(() => isCaughtUp() && !failure(), `the view ${name} is caught up`),
    reaches: (place) => {
      const covers =
        typeof place === 'number'
          ? ({ offset }: ViewPositions): boolean => offset >= place
          : ViewPositions.checkOf(checkCursor(place, stream).positions);
      return conditionOf(() => covers(positions()), `the view ${name} reaches a place`);
    },
  };
}
