import { headBytes } from './head.ts';

/** A value whose encoding has at most 9 bytes. */
export type Scalar = number | boolean | null | undefined;

export function isScalar(value: unknown): value is Scalar {
  return typeof value === 'number' || typeof value === 'boolean' || value === undefined || value === null;
}

/** Returns the number of bytes that `encodeCbor` returns for a value. */
export function scalarBytes(value: Scalar): number {
  if (typeof value !== 'number') return 1;
  return Number.isInteger(value) && !Object.is(value, -0) ? headBytes(value < 0 ? -1 - value : value) : 9;
}
