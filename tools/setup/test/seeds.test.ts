import { spawnSync } from 'node:child_process';
import { describe, expect, it, onTestFinished, test, vi } from 'vitest';
import { seedOfCommit, takeSeedOptions } from '../seeds.mjs';
import { taskNamed } from '../tasks.mjs';

const tools = { node: 'node', pnpm: 'pnpm' };

describe('options for seeds', () => {
  it('passes --seeds and --seed as environment variables, and other options to the test runner', () => {
    const args = ['--project', 'groups', '--seeds', '500', '-t', 'swarm', '--seed=77'];
    expect(takeSeedOptions(args)).toEqual({
      env: { MOSAIK_SEEDS: '500', MOSAIK_SEED: '77' },
      rest: ['--project', 'groups', '-t', 'swarm'],
    });
  });

  it('begins with seed 1 or the first seed of the task if --seed is missing', () => {
    vi.stubEnv('MOSAIK_SEED', undefined);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(takeSeedOptions([]).env).toEqual({ MOSAIK_SEED: '1' });
    expect(takeSeedOptions([], () => 7).env).toEqual({ MOSAIK_SEED: '7' });
  });

  it.each([['--seeds', '0'], ['--seeds'], ['--seed', '-1'], ['--seed', 'x'], ['--seeds=1.5']])(
    'rejects an invalid number of seeds: %s %s',
    (...args) => {
      expect(() => takeSeedOptions(args)).toThrow(/must be an integer of at least [01]/);
    },
  );
});

test('the seed of a commit is derived from its hash', () => {
  expect(seedOfCommit('0000ffff1111111111111111111111111111111a\n')).toBe(0xffff);
  expect(seedOfCommit('')).toBe(1);
  expect(seedOfCommit('fatal: not a git repository')).toBe(1);
});

describe('npm run sim', () => {
  const run = (...args: string[]) => taskNamed('sim').command(tools, args);

  it('runs all simulations at full length', () => {
    const { args, env } = run('--seeds', '3');
    expect(args).toContain('packages/discovery/test/sim');
    expect(env).toMatchObject({ MOSAIK_SIM: 'long', MOSAIK_SEEDS: '3' });
  });

  it('lifts the timeout of tests if the number of seeds is given, unless the caller sets one', () => {
    const timeoutsOf = (...args: string[]) => run(...args).args.filter((arg) => arg.includes('Timeout'));
    expect(timeoutsOf('--seeds', '3')).toEqual(['--testTimeout=0']);
    expect(timeoutsOf('--seeds', '3', '--testTimeout=5')).toEqual(['--testTimeout=5']);
    expect(timeoutsOf()).toEqual([]);
  });

  it('runs only the simulations in the given files and folders', () => {
    expect(run('tools/setup', '-t', 'x').args.slice(2)).toEqual(['tools/setup', '-t', 'x']);
    expect(run('--project=mosaik', 'regions').args.slice(2)).toEqual(['--project=mosaik', 'regions']);
    expect(run('--project', 'groups', '-t', 'x').args).toContain('packages/groups/test/sim');
  });

  it('divides the seeds among all simulations unless files or folders are given', () => {
    expect(run('--seeds', '3').env).toMatchObject({ MOSAIK_SEEDS_OF: 'all' });
    expect(run('--seeds', '3', 'tools/setup').env).not.toHaveProperty('MOSAIK_SEEDS_OF');
    const test = (...args: string[]) => taskNamed('test').command(tools, args);
    expect(test('--seeds', '3', '--project', 'groups').env).toMatchObject({ MOSAIK_SEEDS_OF: 'all' });
    expect(test('--seeds', '3', 'tools/setup').env).not.toHaveProperty('MOSAIK_SEEDS_OF');
  });

  it.each(['--help', '-h'])('prints a help text with %s', (option) => {
    const { command, args } = run('--seeds', '3', option);
    const { stdout } = spawnSync(command === 'node' ? process.execPath : command, args, { encoding: 'utf8' });
    expect(stdout).toMatch(/^Runs the simulations at full length\.\n/);
    expect(stdout).toContain('`npm run sim -- --seeds 1000` runs 1,000 seeds of each swarm');
  });
});
