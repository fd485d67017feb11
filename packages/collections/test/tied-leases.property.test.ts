import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { LEASES_AT_ONCE, type Lease, type LeaseHolder } from '../src/state/lease.ts';
import { Leases } from '../src/state/leases.ts';

const small = fc.integer({ min: 1, max: 2 });
const step = fc.record({
  action: fc.constantFrom('set', 'set', 'set', 'delete', 'deleteAllOf', 'clone'),
  name: fc.constantFrom('a', 'ab'),
  key: small,
  by: fc.constantFrom('node', 'node2'),
  process: fc.option(fc.tuple(small, small, small), { nil: undefined }),
});
const HOLDERS: readonly LeaseHolder[] = [['node'], ['node2'], ['node', 1], ['node', 2, 1], ['node2', 1, 2]];

function expectIndexed(leases: Leases): void {
  const tied = [...leases.entries()].filter(([, { process }]) => process !== undefined);
  for (const holder of HOLDERS) {
    const isHeld = ({ by, process }: Lease): boolean =>
      holder.every((part, index) => part === (index === 0 ? by : process?.[index]));
    const found = [...leases.tiedTo(holder)].sort(([, a], [, b]) => a.at - b.at);
    expect(found).toEqual(tied.filter(([, lease]) => isHeld(lease)).sort(([, a], [, b]) => a.at - b.at));
  }
}

it.for([0, 3 * LEASES_AT_ONCE])(
  'the index finds exactly the tied leases of a holder, beside %d others',
  (count) => {
    const initial = new Leases();
    for (let key = 0; key < count; key++) initial.set(['a', key], { at: 0, by: 'node', forMs: 1 });
    return fc.assert(
      fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
        const leases = initial.clone();
        const copies = [leases];
        for (const [at, { action, name, key, by, process }] of steps.entries()) {
          if (action === 'set') leases.set([name, key], { at, by, ...(process && { process }) });
          else if (action === 'delete') leases.delete([name, key]);
          else if (action === 'deleteAllOf') leases.deleteAllOf(name);
          else copies.push(leases.clone());
        }
        for (const copy of copies) expectIndexed(copy);
      }),
    );
  },
);
