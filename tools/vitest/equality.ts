// Speeds up comparisons of byte arrays. Vitest compares them element by element, which takes seconds for a megabyte.

import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';

/** Accepts byte arrays of the same class with the same content. Vitest decides all other cases, and prints their differences. */
function areSameBytes(a: unknown, b: unknown): true | undefined {
  return a instanceof Uint8Array && isDeepStrictEqual(a, b) ? true : undefined;
}

expect.addEqualityTesters([areSameBytes]);
