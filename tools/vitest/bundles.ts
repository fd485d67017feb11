// Builds the packages that have changed before tests that start processes, and lets these processes use the bundles. A process then loads a
// hundred modules instead of a thousand, and starts in less than half the time.

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const TASK = fileURLToPath(new URL('../run.mjs', import.meta.url));
const HOOK = new URL('./prefer-bundles.mjs', import.meta.url);

export function setup(): void {
  // Each project of the test run has its own setup.
  if (process.env['NODE_OPTIONS']?.includes(HOOK.href)) return;
  const { status, stdout, stderr } = spawnSync(process.execPath, [TASK, 'build'], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`the packages could not be built:\n${stdout}${stderr}`);
  process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} --import ${HOOK.href}`;
}
