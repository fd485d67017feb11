import { leader, list, lock, map, Network, queue, space } from 'mosaik';
import { describe, expect, it } from 'vitest';
import { untilWritten } from '../src/commands/collections.ts';
import type { Context } from '../src/context.ts';
import { ExitCode } from '../src/exit-code.ts';
import { Terminal } from './support/terminal.ts';

describe('the commands for collections', () => {
  it('read and change the collections of a running program', { tags: 'slow' }, async () => {
    using terminal = new Terminal();
    const listen = ['/ip4/127.0.0.1/tcp/0'];
    await using node = await Network.create('cli collections', { listen });
    // The command line does not know the limits in the definitions.
    const scores = await node.collections.open(map<number>('scores', { maxEntries: 10 }));
    const tasks = await node.collections.open(list<string>('tasks'));
    await scores.set('ann', 1);
    const emails = await node.queues.open(queue('emails'));
    await tasks.push('sweep');
    const [address = ''] = node.local.addresses.value;
    const mosaik = (...words: string[]) =>
      terminal.run([
        ...words,
        '-n',
        'cli collections',
        '-b',
        address,
        '-l',
        '127.0.0.1:0',
        '--timeout',
        '60',
      ]);

    expect(await mosaik('map', 'set', 'scores', 'bob', '2', '--parse')).toMatchObject({ code: 0 });
    expect([...scores]).toEqual([
      ['ann', 1],
      ['bob', 2],
    ]);
    expect(await mosaik('map', 'show', 'scores')).toMatchObject({ code: 0, stdout: 'ann\t1\nbob\t2\n' });
    expect((await mosaik('map', 'get', 'scores', 'cleo')).code).toBe(3);
    expect(await mosaik('list', 'shift', 'tasks')).toMatchObject({ code: 0, stdout: 'sweep\n' });
    expect(await mosaik('queue', 'add', 'emails', 'hello', '--id', 'one')).toMatchObject({ stdout: 'one\n' });
    const json = await mosaik('queue', 'add', 'emails', '{"to":"ann"}', '--id', 'two', '--delay', '2m');
    expect(json.stderr).toContain('warning: the value looks like JSON, but is stored as a string');
    expect(emails.get('two')).toMatchObject({ state: 'delayed', data: '{"to":"ann"}' });
    const { addedAtMs = 0, sinceMs = 0 } = emails.get('two') ?? {};
    expect(Math.round((sinceMs - addedAtMs) / 1_000)).toBe(120);
    expect(emails.get('one')).toMatchObject({ state: 'waiting', data: 'hello' });
    expect(await mosaik('queue', 'list', 'emails', 'waiting')).toMatchObject({
      stdout: 'one\twaiting\t0\thello\n',
    });
    const warehouse = await node.collections.open(space('warehouse', { parcels: queue('parcels') }));
    await warehouse.parcels.add('a lamp', { id: 'two' });
    const inSpace = ['--space', 'warehouse'];
    expect(await mosaik('queue', 'list', 'parcels', ...inSpace)).toMatchObject({
      stdout: 'two\twaiting\t0\ta lamp\n',
    });
    expect(await mosaik('queue', 'list', 'letters', ...inSpace)).toMatchObject({
      stderr: expect.stringContaining('parts must be of parcels, got letters'),
    });
    const program = [process.execPath, '-p', 'process.env.MOSAIK_LOCK_TOKEN > 0'];
    // The options of the network precede the program.
    const run = [
      'lock',
      'run',
      '-n',
      'cli collections',
      '-b',
      address,
      '-l',
      '127.0.0.1:0',
      'sweeping',
      '--',
    ];
    expect(await terminal.run([...run, ...program])).toMatchObject({ code: 0, stdout: 'true\n' });
    const { gate } = await node.collections.open(space('depot', { gate: lock('gate') }));
    const entries = gate.changes();
    const inDepot = run.with(run.indexOf('sweeping'), 'gate').toSpliced(2, 0, '--space', 'depot');
    expect(await terminal.run([...inDepot, ...program])).toMatchObject({ code: 0 });
    expect((await entries.next()).value).toMatchObject({ type: 'enter' });
    const ending = (script: string) => terminal.run([...run, process.execPath, '-e', script]);
    expect(await ending('process.exit(42)')).toMatchObject({ code: 42 });
    expect(await ending('process.kill(process.pid, "SIGKILL"); setInterval(() => {}, 1_000)')).toMatchObject({
      code: 137,
    });
  });

  it('leader show prints the node whose task runs, which is not the Raft leader of the group', {
    tags: 'slow',
  }, async () => {
    using terminal = new Terminal();
    const name = 'cli elections';
    const listen = ['/ip4/127.0.0.1/tcp/0'];
    await using first = await Network.create(name, { listen, preset: 'local' });
    const bootstrap = [...first.local.addresses.value];
    await using second = await Network.create(name, { listen, bootstrap, preset: 'local' });
    const Cleanup = leader('cleanup');
    const Shop = space('shop', { cleanup: Cleanup });
    const show = (...words: string[]) =>
      terminal.run([...words, '-n', name, '-b', bootstrap[0] ?? '', '-l', '127.0.0.1:0', '--timeout', '60']);

    await using group = await first.collections.open(Cleanup);
    await using election = await second.collections.open(Cleanup);
    await election.whileLeading(async (_, token) => {
      const groups = await show('groups', '--json');
      expect(JSON.parse(groups.stdout)).toMatchObject([
        { name: 'leader/cleanup', leader: first.local.peerId },
      ]);
      expect(await show('leader', 'show', 'cleanup')).toMatchObject({
        code: 0,
        stdout: `${second.local.peerId}\t${token}\n`,
      });
    });
    await group.fresh();
    expect((await show('leader', 'show', 'cleanup')).code).toBe(3);

    await using shop = await second.collections.open(Shop);
    await shop.cleanup.whileLeading(async () => {
      const { stdout } = await show('leader', 'show', 'cleanup', '--space', 'shop');
      expect(stdout).toContain(second.local.peerId);
    });
  });
});

it('watch does not keep a program with a map in memory from starting again, and quotes line breaks', {
  tags: 'slow',
}, async () => {
  using terminal = new Terminal();
  const options = { listen: ['127.0.0.1:0'], preset: 'local' } as const;
  await using node = await Network.create('cli watch', options);
  const [address = ''] = node.local.addresses.value;
  const first = await node.collections.open(map<string>('m'));
  const watching = terminal.start([
    'map',
    'watch',
    'm',
    '-n',
    'cli watch',
    '-b',
    address,
    '-l',
    '127.0.0.1:0',
  ]);
  await watching.until('stderr', 'watching m');
  await first.set('a\ndelete', 'old');
  await watching.until('stdout', 'set\tkey="a\\ndelete"\tafter=old\n');
  await first.close();
  await watching.until('stderr', 'waiting for m');
  await (await node.collections.open(map<string>('m'))).set('b', 'new');
  await watching.until('stdout', 'set\tkey=b\tafter=new\n');
  watching.interrupt();
  expect(await watching.code).toBe(0);
});

it.each([
  [ExitCode.TimedOut, 100],
  [ExitCode.Interrupted, 60_000],
])('a write without a quorum ends with exit code %d', async (code, timeoutMs) => {
  await using node = await Network.create('cli writes', { listen: ['127.0.0.1:0'] });
  const options = { consensus: { founders: 3 }, waitForState: false };
  const scores = await node.collections.open(map<number>('scores'), options);
  const interrupt = new AbortController();
  const context = { settings: { timeoutMs }, io: { interrupted: interrupt.signal } } as Context;
  const written = untilWritten(context, scores, async () => void (await scores.set('ann', 1)));
  if (code === ExitCode.Interrupted) interrupt.abort();
  await expect(written).rejects.toMatchObject({ exitCode: code });
});
