import { deriveId, encodeCbor, type StreamId, type UniqueId } from '@mosaik/primitives';
import { type CriteriaSize, checkCriteria, type FieldCriteria, isOperators, sizeOf } from './criteria.ts';
import type { Interval, Ordered } from './intervals.ts';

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

/**
 * Returns a function that calls `visit` with each value of a datum with which criteria compare a field, until it returns true. It never throws.
 *
 * @param stops is called before each item of a list, even if that item has no value, and ends the visit if it returns true.
 */
export function visitValues(field: string, visit: Test, stops: () => boolean): Filter {
  return withoutErrors(hasItem(field.split('.'), visit, stops));
}

/**
 * Compiles criteria. Peers choose them, and a producer evaluates them for every datum. Criteria of the maximum size therefore have to take
 * only a few microseconds.
 *
 * @throws {CriteriaError} when the criteria are invalid.
 */
export function compileCriteria(criteria: unknown): Filter {
  checkCriteria(criteria);
  return withoutErrors(compileQuery(criteria));
}

function withoutErrors(test: Filter): Filter {
  return (datum) => {
    try {
      return test(datum);
    } catch {
      return false;
    }
  };
}

function compileQuery(query: object): Filter {
  return allOf(Object.entries(query).map(([name, operand]) => compilePart(name, operand)));
}

function compilePart(name: string, operand: unknown): Filter {
  if (name === '$and') return allOf((operand as object[]).map(compileQuery));
  if (name === '$or') return anyOf((operand as object[]).map(compileQuery));
  if (name === '$nor') return not(anyOf((operand as object[]).map(compileQuery)));
  return compileField(name.split('.'), operand);
}

/** The names of nested fields, from the outside in. */
type FieldPath = readonly string[];

function compileField(path: FieldPath, operand: unknown): Filter {
  return isOperators(operand) ? compileOperators(path, operand) : compileOperator(path, '$eq', operand);
}

function compileOperators(path: FieldPath, operators: object): Filter {
  return allOf(Object.entries(operators).map(([name, wanted]) => compileOperator(path, name, wanted)));
}

function compileOperator(path: FieldPath, name: string, wanted: unknown): Filter {
  if (name === '$ne') return not(compileOperator(path, '$eq', wanted));
  if (name === '$nin') return not(compileOperator(path, '$in', wanted));
  if (name === '$not') return not(compileOperators(path, wanted as object));
  if (name === '$exists') {
    const exists = hasValue(path, (value) => value !== undefined);
    return wanted === true ? exists : not(exists);
  }
  const test = name === '$in' ? oneOf(wanted as unknown[]) : comparison(name, comparable(wanted));
  return hasItem(path, test);
}

/** Returns a filter for data whose value at the path passes the test, or is a list with an item that does. */
function hasItem(path: FieldPath, test: Test, stops?: () => boolean): Filter {
  const testItem = (item: unknown): boolean => stops?.() || test(comparable(item));
  return hasValue(
    path,
    (value) => (Array.isArray(value) ? value.some(testItem) : test(comparable(value))),
    stops,
  );
}

type Test = (value: unknown) => boolean;

function oneOf(wanted: readonly unknown[]): Test {
  const all = new Set(wanted.map(comparable));
  return (value) => all.has(value);
}

/** Compares only values of the same type, because JavaScript would convert others. */
function comparison(name: string, wanted: unknown): Test {
  if (name === '$eq' || wanted === null)
    return (value) => value === wanted && name !== '$gt' && name !== '$lt';
  const limit = wanted as number;
  const type = typeof wanted;
  if (name === '$gt') return (value) => typeof value === type && (value as number) > limit;
  if (name === '$gte') return (value) => typeof value === type && (value as number) >= limit;
  if (name === '$lt') return (value) => typeof value === type && (value as number) < limit;
  return (value) => typeof value === type && (value as number) <= limit;
}

/** Dates are compared by their time, and a missing value equals null. */
function comparable(value: unknown): unknown {
  return value instanceof Date ? value.getTime() : (value ?? null);
}

/**
 * Returns a filter for data with a value at the path that passes the test. A path that leads through a list continues in each of its
 * items.
 */
function hasValue(path: FieldPath, test: Test, stops?: () => boolean): Filter {
  const [name, ...rest] = path;
  if (name === undefined) return test;
  const next = hasValue(rest, test, stops);
  const isIndex = /^\d+$/.test(name);
  // Other inherited properties count, such as the getters of a class.
  const isBuiltIn = name in Object.prototype;
  const filter: Filter = (value) => {
    if (typeof value !== 'object' || value === null) return test(undefined);
    if (Array.isArray(value) && !isIndex)
      return value.some((item) => stops?.() || (!Array.isArray(item) && filter(item)));
    return next(
      isBuiltIn && !Object.hasOwn(value, name) ? undefined : (value as Record<string, unknown>)[name],
    );
  };
  return filter;
}

function allOf(filters: readonly Filter[]): Filter {
  const [only] = filters;
  return only !== undefined && filters.length === 1 ? only : (datum) => filters.every((each) => each(datum));
}

function anyOf(filters: readonly Filter[]): Filter {
  return (datum) => filters.some((each) => each(datum));
}

function not(filter: Filter): Filter {
  return (datum) => !filter(datum);
}
