// Defines the command that `npm run <task>` runs after the setup.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SetupFailure } from './failure.mjs';
import { compileCache, root } from './paths.mjs';
import { commitSeed, takeSeedOptions } from './seeds.mjs';
import { simulationHelp } from './sim-help.mjs';

/** @typedef {{ command: string, args: string[], env?: NodeJS.ProcessEnv }} Command */
/** @typedef {{ node: string, pnpm: string }} Tools */

/** Tests that run longer and with more seeds if `MOSAIK_SIM=long` is set. */
const simulations = [
  'packages/collections/test/sim',
  'packages/discovery/test/sim',
  'packages/functions/test/sim',
  'packages/groups/test/bonds',
  'packages/groups/test/sim',
  'packages/integration/test/churn',
  'packages/integration/test/groups',
  'packages/integration/test/soak',
  'packages/integration/test/queues',
  'packages/integration/test/stack',
  'packages/integration/test/store',
  'packages/integration/test/transport/compliance.test.ts',
  'packages/queues/test/sim',
  'packages/raft/test/swarm.test.ts',
  'packages/raft-log/test',
  'packages/state-machine/test',
  'packages/streams/test/sim',
  'packages/integration/test/cli',
  'packages/mosaik/test/sim',
  'packages/store/test/replay/many-',
  'packages/store/test/sim',
  'packages/store/test/sqlite',
];

/**
 * Compile cache for tasks that start many processes from sources. Without it, each process spends half of its time on stripping types and
 * compiling the same modules. Benchmarks do not use it, as they measure the start of a process as users see it.
 */
const startsQuickly = { NODE_COMPILE_CACHE: compileCache };

/** @type {Record<string, (tools: Tools, args: string[]) => Command>} */
const tasks = {
  test: ({ node }, args) => tests(node, takeSeedOptions(args)),
  check: ({ node }, args) => ({ command: node, args: ['tools/check/main.ts', ...args] }),
  sim: ({ node }, args) =>
    asksForHelp(args)
      ? print(node, simulationHelp)
      : longSimulations(node, takeSeedOptions(args, commitSeed)),
  build: ({ node }, args) => ({ command: node, args: ['tools/build/main.ts', ...args] }),
  docs: ({ node }, args) => ({ command: node, args: ['tools/docs/main.ts', ...args] }),
  newest: ({ node }, args) => ({ command: node, args: ['tools/newest/main.ts', ...args] }),
  bench: ({ node }, args) => program(node, 'apps/bench/src/main.ts', args),
  demo: ({ node }, args) => ({ ...program(node, 'apps/demo/src/main.ts', args), env: startsQuickly }),
  pnpm: ({ pnpm }, args) => ({ command: pnpm, args }),
  exec: (_tools, [command = 'node', ...args]) => ({ command, args }),
};

/** Tasks that manage dependencies. They have to work even if the installed dependencies are outdated. */
const withoutDependencies = new Set(['pnpm']);

/** @param {string | undefined} name */
export function taskNamed(name) {
  const task = name !== undefined && Object.hasOwn(tasks, name) ? tasks[name] : undefined;
  if (name !== undefined && task !== undefined) {
    return { command: task, needsDependencies: !withoutDependencies.has(name) };
  }
  throw new SetupFailure(`unknown task "${name ?? ''}"; the tasks are ${Object.keys(tasks).join(', ')}.`);
}

/**
 * @param {string} node
 * @param {{ env: NodeJS.ProcessEnv, rest: string[] }} options
 * @returns {Command}
 */
function tests(node, { env, rest }) {
  const seedsOf = namesPlaces(rest) ? {} : { MOSAIK_SEEDS_OF: 'all' };
  return {
    command: node,
    args: ['node_modules/vitest/vitest.mjs', 'run', ...rest],
    env: { ...startsQuickly, ...seedsOf, ...env },
  };
}

/**
 * Whether the arguments name files or folders, or a part of their path. The number of seeds then applies to these tests as it is. Otherwise
 * it applies to all simulations, and long ones run only a share of it (see `@mosaik/testing/seeds`).
 * @param {string[]} args
 */
function namesPlaces(args) {
  return args.some((arg, place) => !arg.startsWith('-') && !/^-[^=]*$/.test(args[place - 1] ?? ''));
}

/**
 * Runs all simulations, or the tests in the given files or folders, at full length and with the full number of seeds.
 * @param {string} node
 * @param {{ env: NodeJS.ProcessEnv, rest: string[] }} options
 * @returns {Command}
 */
function longSimulations(node, { env, rest: given }) {
  const long = { ...env, MOSAIK_SIM: 'long' };
  // Most tests run all their seeds within one timeout. A test that exceeds it keeps its world, and all later ones of its worker fail.
  const hasTimeout = given.some((arg) => /^--test-?timeout/i.test(arg));
  const rest = hasTimeout || env['MOSAIK_SEEDS'] === undefined ? given : [...given, '--testTimeout=0'];
  if (namesPlaces(given)) return tests(node, { env: long, rest });
  return tests(node, { env: { ...long, MOSAIK_SEEDS_OF: 'all' }, rest: [...simulations, ...rest] });
}

/** @param {string[]} args */
function asksForHelp(args) {
  return args.includes('--help') || args.includes('-h');
}

/**
 * @param {string} node
 * @param {string} text
 * @returns {Command}
 */
function print(node, text) {
  return { command: node, args: ['-e', `process.stdout.write(${JSON.stringify(text)})`] };
}

/**
 * @param {string} node
 * @param {string} file
 * @param {string[]} args
 * @returns {Command}
 */
function program(node, file, args) {
  if (existsSync(join(root, file))) return { command: node, args: [file, ...args] };
  throw new SetupFailure(`${file} does not exist yet.`);
}
