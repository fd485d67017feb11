import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineProject, type UserWorkspaceConfig } from 'vitest/config';

const INCLUDE = ['test/**/*.test.ts'];
/** Tests that replace modules by `vi.mock`, or load them again after `vi.resetModules`. */
const MOCKING = '**/*.mocking.test.ts';
const SETUP_FILES = [fileURLToPath(new URL('./setup.ts', import.meta.url))];
const TAGS = [{ name: 'slow', description: 'Takes seconds. `npm test` runs it, but CI has no time for it.' }];
/**
 * Lets Node load the modules, as it does for users. Vite's module runner transforms them again for each project, and turns each use of an
 * import into a call of a getter. Without it, `vi.mock` and `vi.resetModules` do not work.
 */
const NATIVE_MODULES = { viteModuleRunner: false, nodeLoader: false };

/**
 * Tests that compute. They run in parallel on all cores, and have a long timeout that a busy machine does not exceed. The files of a worker
 * share their modules, as loading them again for each file took a third of the time.
 */
export function unitTests(name: string, include: readonly string[] = INCLUDE): UserWorkspaceConfig {
  return defineProject({
    test: {
      name,
      include: [...include],
      exclude: [MOCKING, '**/node_modules/**'],
      isolate: false,
      experimental: NATIVE_MODULES,
      setupFiles: SETUP_FILES,
      tags: TAGS,
      testTimeout: 60_000,
      maxWorkers: Math.max(2, availableParallelism() - 1),
      sequence: { groupOrder: 0 },
    },
  });
}

/** Tests of all packages that replace modules. Vite's module runner loads them, and each file has modules to itself. */
export function mockingTests(): UserWorkspaceConfig {
  return defineProject({
    test: {
      name: 'mocking',
      include: [`packages/${MOCKING}`],
      exclude: ['**/node_modules/**'],
      setupFiles: SETUP_FILES,
      tags: TAGS,
      testTimeout: 60_000,
      maxWorkers: Math.max(2, availableParallelism() - 1),
      sequence: { groupOrder: 0 },
    },
  });
}

/**
 * Tests that start processes and mostly wait for them. Three files run in parallel, after all other tests. Each test has its own timeouts,
 * whose messages state what it waited for. This timeout is the last resort.
 */
export function processTests(name: string, include: readonly string[] = INCLUDE): UserWorkspaceConfig {
  return defineProject({
    test: {
      name,
      include: [...include],
      isolate: false,
      experimental: NATIVE_MODULES,
      setupFiles: SETUP_FILES,
      tags: TAGS,
      testTimeout: 180_000,
      hookTimeout: 180_000,
      globalSetup: fileURLToPath(new URL('./bundles.ts', import.meta.url)),
      maxWorkers: 3,
      // Limit for concurrent tests within one file. They mostly wait for processes, and a machine may have only two cores.
      maxConcurrency: 2,
      sequence: { groupOrder: 1 },
    },
  });
}
