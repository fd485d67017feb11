import { defineConfig } from 'vitest/config';
import { mockingTests, unitTests } from './tools/vitest/projects.ts';
import LongestFirst from './tools/vitest/sequencer.ts';

/**
 * Packages whose tests run as one project, unless `--project` selects one of them. Each project has its own workers, which load and optimize
 * the simulator and the lower packages again. Tests of the other packages change the global state of their process.
 */
const SHARING =
  '{collections,discovery,functions,groups,mainline,mosaik,queues,store,streams,testing,tickets,upnp}';

const packages = process.argv.some((argument) => argument.startsWith('--project'))
  ? ['packages/*']
  : ['packages/*', `!packages/${SHARING}`, unitTests('packages', [`packages/${SHARING}/test/**/*.test.ts`])];

export default defineConfig({
  test: {
    projects: [...packages, 'apps/*', 'tools', mockingTests()],
    sequence: { sequencer: LongestFirst },
    reporters: ['default', './tools/vitest/summary.ts'],
  },
});
