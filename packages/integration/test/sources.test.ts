import { expect, it } from 'vitest';

it('tests import the sources of a package, although the processes that they start use bundles', () => {
  expect(import.meta.resolve('mosaik')).toMatch(/\/src\/index\.ts$/);
});
