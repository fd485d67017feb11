import { CriteriaError } from '../errors.ts';

/** Conditions on one field of a datum. */
export interface FieldCriteria<V = unknown> {
  readonly $eq?: V;
  readonly $ne?: V;
  readonly $gt?: V;
  readonly $gte?: V;
  readonly $lt?: V;
  readonly $lte?: V;
  readonly $in?: readonly V[];
  readonly $nin?: readonly V[];
  /** Whether the field exists. */
  readonly $exists?: boolean;
  readonly $not?: FieldCriteria<V>;
}

/** The fields of all members of a union. */
type FieldOf<T> = T extends unknown ? keyof T & string : never;

/** The values that match a field. A list also matches each of its elements. */
type ValueOf<T, Field> = T extends unknown
  ? Field extends keyof T
    ? T[Field] | Extract<T[Field], readonly unknown[]>[number]
    : never
  : never;

interface Combined<T> {
  readonly $and?: readonly Criteria<T>[];
  readonly $or?: readonly Criteria<T>[];
  readonly $nor?: readonly Criteria<T>[];
}

/**
 * Selects data by its content, in MongoDB's notation: `{ symbol: 'BTC', price: { $gte: 100 } }`. Combine criteria with `$and`, `$or`
 * and `$nor`, and write nested fields as `'order.side'`. The producer evaluates them, so data that does not match is never sent.
 */
export type Criteria<T = unknown> = {
  readonly [Field in FieldOf<T>]?: ValueOf<T, Field> | FieldCriteria<ValueOf<T, Field>>;
} & {
  readonly [path: `${string}.${string}`]: unknown;
} & Combined<T>;

/** Limits of criteria. They are necessary because a producer evaluates criteria for every datum and every consumer that has some. */
export const CRITERIA_LIMITS = {
  /** Maximum number of operators and fields. */
  nodes: 128,
  /** Maximum number of values in all `$in` and `$nin` lists together. */
  values: 256,
  /** Maximum nesting depth. */
  depth: 8,
  /** Maximum length of a string or field name, in characters. */
  characters: 1024,
} as const;

const COMPARING = new Set(['$eq', '$ne', '$gt', '$gte', '$lt', '$lte']);
const LISTING = new Set(['$in', '$nin']);
const COMBINING = new Set(['$and', '$or', '$nor']);
const OPERATORS: readonly string[] = [...COMPARING, ...LISTING, ...COMBINING, '$exists', '$not'];

/**
 * Checks criteria of a user or a peer.
 *
 * @throws {CriteriaError} that names the invalid part.
 */
export function checkCriteria(criteria: unknown): asserts criteria is Criteria {
  sizeOf(criteria);
}

/**
 * Counts the parts of criteria.
 *
 * @throws {CriteriaError} when the criteria are invalid.
 */
export function sizeOf(criteria: unknown): CriteriaSize {
  const size = { nodes: 0, values: 0 };
  checkQuery(criteria, size, 0);
  return size;
}

export interface CriteriaSize {
  /** Number of fields and operators. */
  nodes: number;
  /** Number of values in lists. */
  values: number;
}

function checkQuery(query: unknown, size: CriteriaSize, depth: number): void {
  if (depth > CRITERIA_LIMITS.depth) throw new CriteriaError(`nested deeper than ${CRITERIA_LIMITS.depth}`);
  for (const [name, operand] of entriesOf(query)) {
    count(size);
    if (COMBINING.has(name)) checkCombined(name, operand, size, depth);
    else if (name.startsWith('$')) throw unknownOperator(name);
    else checkField(name, operand, size, depth + 1);
  }
}

function checkCombined(name: string, operand: unknown, size: CriteriaSize, depth: number): void {
  if (!Array.isArray(operand) || operand.length === 0) {
    throw new CriteriaError(`${name} must be a list that is not empty`);
  }
  for (const part of operand) checkQuery(part, size, depth + 1);
}

function checkField(path: string, operand: unknown, size: CriteriaSize, depth: number): void {
  if (path.length > CRITERIA_LIMITS.characters) throw new CriteriaError('the name of a field is too long');
  if (path.split('.').length > CRITERIA_LIMITS.depth)
    throw new CriteriaError(`the path of a field has more than ${CRITERIA_LIMITS.depth} parts`);
  if (isOperators(operand)) checkOperators(path, operand, size, depth);
  else checkValue(path, operand);
}

function checkOperators(path: string, operators: object, size: CriteriaSize, depth: number): void {
  if (depth > CRITERIA_LIMITS.depth) throw new CriteriaError(`nested deeper than ${CRITERIA_LIMITS.depth}`);
  for (const [name, operand] of Object.entries(operators)) {
    count(size);
    if (COMPARING.has(name)) checkValue(`${path}.${name}`, operand);
    else if (LISTING.has(name)) checkList(`${path}.${name}`, operand, size);
    else if (name === '$exists') checkBoolean(`${path}.${name}`, operand);
    else if (name === '$not') checkOperators(path, recordOf(operand), size, depth + 1);
    else throw unknownOperator(name);
  }
}

function checkList(path: string, operand: unknown, size: CriteriaSize): void {
  if (!Array.isArray(operand)) throw new CriteriaError(`${path} takes a list`);
  size.values += operand.length;
  if (size.values > CRITERIA_LIMITS.values) {
    throw new CriteriaError(`more than ${CRITERIA_LIMITS.values} values in lists`);
  }
  for (const value of operand) checkValue(path, value);
}

function checkBoolean(path: string, operand: unknown): void {
  if (typeof operand !== 'boolean') throw new CriteriaError(`${path} must be true or false`);
}

/** Accepts only values that can be compared in constant time, or in time proportional to a limited length. */
function checkValue(path: string, value: unknown): void {
  if (value === null || value === undefined || value instanceof Date) return;
  if (typeof value === 'string') {
    if (value.length <= CRITERIA_LIMITS.characters) return;
    throw new CriteriaError(`${path} is longer than ${CRITERIA_LIMITS.characters} characters`);
  }
  if (['number', 'bigint', 'boolean'].includes(typeof value)) return;
  throw new CriteriaError(
    `${path} cannot be compared with ${Array.isArray(value) ? 'a list' : typeof value}`,
  );
}

function count(size: CriteriaSize): void {
  size.nodes++;
  if (size.nodes > CRITERIA_LIMITS.nodes) {
    throw new CriteriaError(`more than ${CRITERIA_LIMITS.nodes} fields and operators`);
  }
}

/** Whether the condition on a field consists of operators. Otherwise it is a value. */
export function isOperators(operand: unknown): operand is object {
  if (typeof operand !== 'object' || operand === null || operand instanceof Date) return false;
  return !Array.isArray(operand) && Object.keys(operand).some((key) => key.startsWith('$'));
}

function entriesOf(query: unknown): [string, unknown][] {
  return Object.entries(recordOf(query));
}

function recordOf(value: unknown): object {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value;
  throw new CriteriaError(`an object was expected, not ${Array.isArray(value) ? 'a list' : typeof value}`);
}

function unknownOperator(name: string): CriteriaError {
  return new CriteriaError(`unknown operator ${name.slice(0, 40)}; use one of ${OPERATORS.join(', ')}`);
}
