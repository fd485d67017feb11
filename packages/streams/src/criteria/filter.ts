import { deriveId, encodeCbor, type StreamId, type UniqueId } from '@mosaik/primitives';
import { type CriteriaSize, checkCriteria, type FieldCriteria, isOperators, sizeOf } from './criteria.ts';
import type { Interval, Ordered } from './intervals.ts';
import { comparable, holds, type Term, termOf, type Visitor, visitTerm } from './terms.ts';

/** Returns whether a datum matches. Never throws: a datum for which the criteria cannot be evaluated does not match. */
export type Filter = (datum: unknown) => boolean;

/** Compiled criteria of a subscription. */
export interface Selector {
  /** Equal for equal criteria. */
  readonly id: UniqueId;
  readonly size: Readonly<CriteriaSize>;
  readonly isWanted: Filter;
  /** Conditions that all matching data fulfil. */
  readonly requirements: readonly Requirement[];
}

/** A key, or alternatives. All requirements of at least one alternative hold. */
export type Requirement = IndexKey | { readonly anyOf: readonly (readonly Requirement[])[] };

/** A condition by which a producer can look up criteria. */
export type IndexKey = Equality | Range;

/** The condition that a field has a value that is at least `low`, and one that is at most `high`. */
export interface Range extends Interval {
  readonly field: string;
  /** The type of both ends. */
  readonly type: string;
}

/** The condition that a field has one of some values. */
export interface Equality {
  readonly field: string;
  /** The values in the form in which {@link visitValues} reports them. */
  readonly values: ReadonlySet<unknown>;
}

/**
 * Compiles the criteria of a subscription.
 *
 * @throws {CriteriaError} when the criteria are invalid.
 */
export function selectorOf(stream: StreamId, criteria: unknown): Selector {
  const isWanted = compileCriteria(criteria);
  return {
    id: deriveId(stream, encodeCbor(withSortedKeys(criteria))),
    size: sizeOf(criteria),
    isWanted,
    requirements: requirementsOf(criteria as object),
  };
}

/** The order of keys has no meaning, and must not split a share. The canonical encoding would also treat `5n` and `5` as equal. */
function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype)
    return value;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries.map(([key, inner]) => [key, withSortedKeys(inner)]));
}

/** Returns the equalities and ranges that valid criteria require. */
function requirementsOf(query: object): Requirement[] {
  return Object.entries(query).flatMap(([field, operand]): Requirement | Requirement[] => {
    if (field === '$and') return (operand as object[]).flatMap(requirementsOf);
    if (field === '$or') return alternativesOf(operand as object[]);
    if (field === '$nor') return [];
    const operators: FieldCriteria = isOperators(operand) ? operand : { $eq: operand };
    return equalityOf(field, operators) ?? rangeOf(field, operators) ?? [];
  });
}

/** Returns nothing if an alternative requires nothing. The limits do not count empty ones, so there may be thousands. */
function alternativesOf(queries: readonly object[]): Requirement[] {
  const anyOf = queries.map(requirementsOf);
  return anyOf.some(({ length }) => length === 0) ? [] : [{ anyOf }];
}

function equalityOf(field: string, operators: FieldCriteria): Equality | undefined {
  const values = '$eq' in operators ? [operators.$eq] : operators.$in;
  return values && { field, values: new Set(values.map(comparable)) };
}

function rangeOf(field: string, { $gt, $gte, $lt, $lte }: FieldCriteria): Range | undefined {
  const [low, high] = [ordered($gt ?? $gte), ordered($lt ?? $lte)];
  const type = typeof (low ?? high);
  return type === 'undefined'
    ? undefined
    : { field, type, low, high: typeof high === type ? high : undefined };
}

function ordered(limit: unknown): Ordered | undefined {
  const value = comparable(limit);
  const isOrdered = typeof value === 'number' || typeof value === 'string' || typeof value === 'bigint';
  return isOrdered && !Number.isNaN(value) ? value : undefined;
}

/** Returns a function that passes the values of a field of a datum to a visitor. It never throws. */
export function visitValues(field: string, visitor: Visitor): Filter {
  return filterOf(visitTerm(field, visitor));
}

/**
 * Compiles criteria. Peers choose them, and a producer evaluates them for every datum. Criteria of the maximum size therefore have to take
 * only a few microseconds.
 *
 * @throws {CriteriaError} when the criteria are invalid.
 */
export function compileCriteria(criteria: unknown): Filter {
  checkCriteria(criteria);
  return filterOf(termOf(criteria));
}

function filterOf(term: Term): Filter {
  return (datum) => {
    try {
      return holds(term, datum);
    } catch {
      return false;
    }
  };
}
