// The steps of `npm run check`. Each is one program. All steps run, even if one fails.

export interface Step {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  /** What to do if the step fails. Missing if the output explains it. */
  readonly hint?: string;
  /** Whether the step runs before or after all others, instead of in parallel with them. */
  readonly alone?: 'first' | 'last';
  /** Whether to print the output while the step runs, even if it succeeds. */
  readonly isShown?: boolean;
}

const turbo = [
  'turbo',
  'run',
  '--continue=dependencies-successful',
  '--output-logs=errors-only',
  '--log-prefix=none',
] as const;

export interface CheckOptions {
  readonly fix: boolean;
  /** Whether to run the performance gate. It takes minutes and needs an idle machine. */
  readonly perf: boolean;
}

const perf: Step = {
  name: 'perf',
  command: ['node', 'apps/bench/src/main.ts', '--compare'],
  hint: 'run it again on an idle machine; if the results are still worse, find the cause with a profiler: see docs/internals/performance.md',
  alone: 'last',
  isShown: true,
};

export function stepsOf(options: CheckOptions): readonly Step[] {
  return [
    {
      name: 'lint',
      command: options.fix
        ? ['biome', 'check', '--write', '--colors=off', '--error-on-warnings']
        : ['biome', 'ci', '--colors=off', '--error-on-warnings'],
      hint: '`npm run check -- --fix` formats and applies the safe fixes',
      // This step rewrites files that the other steps read.
      ...(options.fix ? { alone: 'first' as const } : {}),
    },
    { name: 'types', command: ['tsc', '-b', '.', 'tools', 'apps/dashboard/src/page'] },
    { name: 'layers', command: ['node', 'tools/layers/main.ts'] },
    {
      name: 'unused',
      command: ['knip', '--no-progress', '--no-config-hints'],
      hint: 'remove unused files, exports and dependencies; declare imported packages in the package.json of the importing package',
    },
    { name: 'packages', command: [...turbo, 'build', 'publint'] },
    ...(options.perf ? [perf] : []),
  ];
}
