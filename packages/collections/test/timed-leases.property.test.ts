import { encodeCbor } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Lease, type LeaseTerms, leaseKey } from '../src/state/lease.ts';
import { Leases } from '../src/state/leases.ts';
import type { SortKey } from '../src/state/sort-key.ts';
import { createTree } from '../src/state/tree.ts';

const step = fc.record({
  action: fc.constantFrom('set', 'set', 'set', 'delete', 'deleteAllOf', 'clone'),
  copy: fc.nat(),
  name: fc.constantFrom('', 'a', 'ab'),
  key: fc.constantFrom<SortKey>(-1.5, 2 ** 40, 'é', 'large'.repeat(60), [2, 'a'], new Uint8Array(2), {
    encoded: new Uint8Array(1),
  }),
  terms: fc.constantFrom<LeaseTerms>(
    { forMs: 1 },
    { forMs: Number.MAX_SAFE_INTEGER },
    { forMs: 1, process: [1, 2, 3] },
  ),
});

it('leases in pages and in objects behave like one sorted map, have its encoding, and do not change their clones', () =>
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const copies = [{ leases: new Leases(), model: createTree<Lease>() }];
      for (const [at, { action, copy, name, key, terms }] of steps.entries()) {
        const { leases, model } = copies[copy % copies.length]!;
        const place = leaseKey({ in: name, key });
        expect(leases.get(place)).toEqual(model.get(place));
        const actions = {
          set: () => [leases, model].map((each) => each.set(place, { ...terms, at, by: name })),
          delete: () => [leases.delete(place), model.delete(place)],
          deleteAllOf: () => [leases.deleteAllOf(name), model.deleteRange([name], [`${name}\0`], false)],
          clone: () => copies.push({ leases: leases.clone(), model: model.clone() }),
        };
        actions[action]();
        expect([leases.size, ...leases.entries(place)]).toEqual([model.size, ...model.entries(place)]);
      }
      for (const { leases, model } of copies)
        expect(encodeCbor([...leases.entries()])).toEqual(encodeCbor(model.toArray()));
    }),
  ));
