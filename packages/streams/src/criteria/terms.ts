import { isOperators } from './criteria.ts';

/*
 * Criteria are evaluated as a tree of small objects. Closures would need more objects for each condition, and a producer with hundreds
 * of criteria reads other ones for each datum.
 */

/** A condition for a datum. */
export type Term = Junction | FieldTerm;

interface Junction {
  readonly operator: '$and' | '$or' | '$nor';
  readonly operand: readonly Term[];
  readonly path: undefined;
}

interface FieldTerm {
  /** A comparison, `$in` with a set, `$exists` for a value that exists, or `visit` with a {@link Visitor}. */
  readonly operator: string;
  readonly operand: unknown;
  readonly path: FieldPath;
}

/** The names of nested fields, from the outside in. */
interface FieldPath {
  readonly name: string;
  readonly isIndex: boolean;
  /** Whether all objects inherit the name. Other inherited properties count as fields, such as the getters of a class. */
  readonly isBuiltIn: boolean;
  readonly rest: FieldPath | undefined;
}

/** Receives the values of a datum with which criteria compare a field. */
export interface Visitor {
  /** Returns true to end the visit. */
  readonly visit: (value: unknown) => boolean;
  /** Is called before each item of a list, even if that item has no value. Returns true to end the visit. */
  readonly stops: () => boolean;
}

/** Returns the term for valid criteria. */
export function termOf(query: object): Term {
  return allOf(Object.entries(query).flatMap(([name, operand]) => termsOfPart(name, operand)));
}

/** Returns a term whose evaluation visits the values of a field. */
export function visitTerm(field: string, visitor: Visitor): Term {
  return { operator: 'visit', operand: visitor, path: pathOf(field.split('.')) };
}

function termsOfPart(name: string, operand: unknown): Term | Term[] {
  if (name === '$and' || name === '$or' || name === '$nor')
    return junction(name, (operand as object[]).map(termOf));
  return termsOfField(pathOf(name.split('.')), isOperators(operand) ? operand : { $eq: operand });
}

function termsOfField(path: FieldPath, operators: object): Term[] {
  return Object.entries(operators).map(([name, wanted]) => termOfOperator(path, name, wanted));
}

function termOfOperator(path: FieldPath, operator: string, wanted: unknown): Term {
  if (operator === '$ne') return not(termOfOperator(path, '$eq', wanted));
  if (operator === '$nin') return not(termOfOperator(path, '$in', wanted));
  if (operator === '$not') return not(allOf(termsOfField(path, wanted as object)));
  if (operator === '$exists' && wanted !== true) return not(termOfOperator(path, operator, true));
  const operand = operator === '$in' ? new Set((wanted as unknown[]).map(comparable)) : comparable(wanted);
  return { operator, operand, path };
}

function junction(operator: Junction['operator'], terms: readonly Term[]): Term {
  return { operator, operand: terms, path: undefined };
}

function allOf(terms: readonly Term[]): Term {
  return terms.length === 1 ? (terms[0] as Term) : junction('$and', terms);
}

function not(term: Term): Term {
  return junction('$nor', [term]);
}

function pathOf([name = '', ...rest]: readonly string[]): FieldPath {
  const isIndex = /^\d+$/.test(name);
  return {
    name,
    isIndex,
    isBuiltIn: name in Object.prototype,
    rest: rest.length > 0 ? pathOf(rest) : undefined,
  };
}

/** Returns whether a datum fulfils a term. Throws what the getters of the datum throw. */
export function holds(term: Term, datum: unknown): boolean {
  if (term.path !== undefined) return hasValue(term, term.path, datum);
  const isAnd = term.operator === '$and';
  for (const part of term.operand) if (holds(part, datum) !== isAnd) return term.operator === '$or';
  return term.operator !== '$or';
}

/** Returns whether the value at a path fulfils a term. A path that leads through a list continues in each of its items. */
function hasValue(term: FieldTerm, path: FieldPath | undefined, value: unknown): boolean {
  if (path === undefined) {
    if (term.operator === '$exists') return value !== undefined;
    return Array.isArray(value) ? hasItem(term, path, value) : passes(term, comparable(value));
  }
  if (typeof value !== 'object' || value === null) return hasValue(term, undefined, undefined);
  if (Array.isArray(value) && !path.isIndex) return hasItem(term, path, value);
  const isMissing = path.isBuiltIn && !Object.hasOwn(value, path.name);
  return hasValue(term, path.rest, isMissing ? undefined : (value as Record<string, unknown>)[path.name]);
}

function hasItem(term: FieldTerm, path: FieldPath | undefined, list: readonly unknown[]): boolean {
  const stops = term.operator === 'visit' ? (term.operand as Visitor).stops : undefined;
  return list.some(
    (item) =>
      stops?.() ||
      (path === undefined
        ? passes(term, comparable(item))
        : !Array.isArray(item) && hasValue(term, path, item)),
  );
}

/** Compares only values of the same type, because JavaScript would convert others. */
function passes({ operator, operand }: FieldTerm, value: unknown): boolean {
  if (operator === 'visit') return (operand as Visitor).visit(value);
  if (operator === '$eq') return value === operand;
  if (operator === '$in') return (operand as ReadonlySet<unknown>).has(value);
  if (operand === null) return value === null && operator !== '$gt' && operator !== '$lt';
  if (typeof value !== typeof operand) return false;
  const [ordered, limit] = [value as number, operand as number];
  if (operator === '$gt') return ordered > limit;
  if (operator === '$gte') return ordered >= limit;
  return operator === '$lt' ? ordered < limit : ordered <= limit;
}

/** Dates are compared by their time, and a missing value equals null. */
export function comparable(value: unknown): unknown {
  return value instanceof Date ? value.getTime() : (value ?? null);
}
