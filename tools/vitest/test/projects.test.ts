import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');

// In other files these calls have no effect, and a test could pass without running the code that it is meant for.
it('only files named *.mocking.test.ts replace modules or load them again', () => {
  const misnamed = globSync('{packages,apps,tools}/*/test/**/*.test.ts', { cwd: ROOT })
    .filter((file) => !file.endsWith('.mocking.test.ts'))
    .filter((file) => /\bvi\.(mock|doMock|resetModules)\(/.test(readFileSync(join(ROOT, file), 'utf8')));
  expect(misnamed).toEqual([]);
});
