import * as fc from 'fast-check';

const objects = { requiredKeys: [] as never[], noNullPrototype: true } as const;
const comparable = fc.constantFrom(0, 1, 2, '', 'a', 'b', true, new Date(1), 1n);
const scalars = fc.option(comparable);
const items = fc.array(scalars, { maxLength: 3 });
const values = fc.oneof(scalars, items);
const nestedData = fc.record({ x: values, y: values }, objects);
export const data: fc.Arbitrary<object> = fc.record(
  { a: values, b: fc.oneof(nestedData, fc.array(nestedData, { maxLength: 3 })) },
  objects,
);
const operators = fc
  .oneof(
    fc.record({ $eq: scalars, $ne: scalars, $in: items, $nin: items, $exists: fc.boolean() }, objects),
    fc.record({ $gt: comparable, $gte: comparable, $lt: comparable, $lte: comparable }, objects),
  )
  .filter((some) => Object.keys(some).length > 0);
const conditions = fc.oneof(
  scalars,
  operators,
  operators.map(($not) => ({ $not })),
);
const fields = fc.record({ a: conditions, 'b.x': conditions, 'c.d': conditions }, objects);
const lists = fc.array(fields, { minLength: 1, maxLength: 3 });
/** One operator for lists at a time, so that the criteria stay below the maximum size. */
const combined = fc
  .tuple(fc.constantFrom('$and', '$or', '$nor'), lists)
  .map(([name, list]) => ({ [name]: list }));
export const queries: fc.Arbitrary<object> = fc.oneof(fields, combined);
