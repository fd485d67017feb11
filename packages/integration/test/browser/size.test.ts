import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { bundlePages } from '../support/browser.ts';

/** Loaded when a page uses the first group, collection or queue, and when it retains a stream. */
const ON_DEMAND = ['replication', 'retained-node'];

it('a page that uses streams loads at most 250 KB of code, compressed', async () => {
  const scripts = await bundlePages();
  const loaded = new Set<string>();
  const load = (fileName: string): void => {
    const script = scripts.find((found) => found.fileName === fileName);
    if (script === undefined || ON_DEMAND.includes(script.name) || loaded.has(fileName)) return;
    loaded.add(fileName);
    for (const next of [...script.imports, ...script.dynamicImports]) load(next);
  };
  load('page.js');
  const bytes = scripts
    .filter(({ fileName }) => loaded.has(fileName))
    .reduce((sum, { code }) => sum + gzipSync(code).length, 0);
  expect(bytes).toBeGreaterThan(100_000);
  expect(bytes).toBeLessThan(250_000);
}, 60_000);
