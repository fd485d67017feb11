// Determines the order of test files. The longest ones start first, as one that starts last would leave all other cores idle. This matters
// in a new checkout, where vitest has no recorded durations.

import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * Process tests that take more than 20 seconds, by the end of their path. Unit tests stay with their project, because a file that runs
 * between those of other projects needs a new worker, which loads and optimizes all modules again.
 */
export const LONGEST: readonly string[] = [
  'integration/test/guide.test.ts',
  'integration/test/groups/kill.test.ts',
  'integration/test/cli/processes.test.ts',
  'integration/test/demo/demo.test.ts',
  'integration/test/groups/members.test.ts',
  'integration/test/pack/pack.test.ts',
  'integration/test/transport/compliance.test.ts',
];

export default class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return longestFirst(await super.sort(files), ({ moduleId }) => moduleId);
  }
}

/** Moves the longest files to the front, and keeps the order of all others. */
export function longestFirst<T>(files: readonly T[], pathOf: (file: T) => string): T[] {
  const placeOf = (file: T): number => {
    const path = pathOf(file).replaceAll('\\', '/');
    const place = LONGEST.findIndex((end) => path.endsWith(end));
    return place < 0 ? LONGEST.length : place;
  };
  return files.toSorted((a, b) => placeOf(a) - placeOf(b));
}
