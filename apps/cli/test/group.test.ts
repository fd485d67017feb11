import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Counter, Network } from 'mosaik';
import { systemRuntime } from 'mosaik/primitives';
import { sqlite } from 'mosaik/sqlite';
import { randomSecretKey } from 'mosaik/transport';
import { expect, it } from 'vitest';
import { Terminal } from './support/terminal.ts';

it('group inspect and group recover restart a group from the log of one member', async () => {
  using terminal = new Terminal();
  const secretKey = randomSecretKey(systemRuntime);
  const count = async (file: string, add: number): Promise<number> => {
    await using node = await Network.create('recovery', { secretKey, listen: ['/ip4/127.0.0.1/tcp/0'] });
    const storage = sqlite(join(terminal.folder, file));
    const group = await node.groups.join({ key: 'k', machine: Counter, storage });
    return (await group.execute({ add })).result;
  };
  expect(await count('a.db', 2)).toBe(2);
  const inspected = await terminal.run(['group', 'inspect', 'a.db']);
  expect(inspected.stdout).toMatch(
    /^epoch 0, last entry \d+ in term 1, committed up to \d+ or more\nvoters \w+\n$/,
  );
  const recovered = await terminal.run(['group', 'recover', 'a.db', '--into', 'b.db']);
  expect(recovered.stdout).toMatch(/^epoch 1, last entry \d+ in term 1, in b\.db\n$/);
  expect(await count('b.db', 3)).toBe(5);
  const again = await terminal.run(['group', 'recover', 'a.db', '--into', 'b.db']);
  expect(again).toMatchObject({ code: 1, stderr: expect.stringContaining('must be empty') });
  expect((await terminal.run(['group', 'inspect', 'c.db'])).code).toBe(3);
});

it('group forget allows a new start of a group without members, and refuses if it has some', async () => {
  using terminal = new Terminal();
  terminal.env = { MOSAIK_LISTEN: '127.0.0.1:0', MOSAIK_NETWORK: 'forgotten', MOSAIK_PRESET: 'local' };
  await using node = await Network.create('forgotten', { listen: ['/ip4/127.0.0.1/tcp/0'], preset: 'local' });
  terminal.env['MOSAIK_BOOTSTRAP'] = node.local.addresses.value[0] as string;
  const forget = (id: string) => terminal.run(['group', 'forget', id]);
  expect((await forget('ab')).code).toBe(3);
  const waiting = await node.groups.join({ key: 'k', machine: Counter, found: 'never' });
  expect((await forget(waiting.id.slice(0, 10))).stdout).toMatch(
    /^group \w+ can be founded again; former members known to be missing: 0\nOther former members may be stopped\. /,
  );
  await waiting.close();
  const group = await node.groups.join({ key: 'k', machine: Counter });
  await group.execute({ add: 1 });
  expect(await forget(group.id)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('it still has members'),
  });
});

it('group inspect leaves an empty file unchanged, and recover refuses its input as the target', async () => {
  using terminal = new Terminal();
  writeFileSync(join(terminal.folder, 'empty'), '');
  expect((await terminal.run(['group', 'inspect', 'empty'])).code).toBe(2);
  expect(readFileSync(join(terminal.folder, 'empty'))).toHaveLength(0);
  writeFileSync(join(terminal.folder, 'log'), 'content');
  const same = await terminal.run(['group', 'recover', 'log', '--into', './log']);
  expect(same).toMatchObject({ code: 2, stderr: expect.stringContaining('a new file') });
  const inMemory = await terminal.run(['group', 'recover', 'log', '--into', ':memory:']);
  expect(inMemory).toMatchObject({ code: 2, stderr: expect.stringContaining('a new file, got :memory:') });
});

it('doctor and group forget find the one group that waits among hundreds', { tags: 'slow' }, async () => {
  using terminal = new Terminal();
  await using node = await Network.create('cli many', { listen: ['127.0.0.1:0'] });
  const join = (key: string, founders: number) =>
    node.groups.join({ key, machine: Counter, consensus: { founders } });
  const working = await Promise.all(Array.from({ length: 260 }, (_, index) => join(`group ${index}`, 1)));
  await Promise.all(working.map((group) => group.when().online().wait()));
  const id = (await join('waiting', 3)).id.slice(0, 10);
  const network = ['-n', 'cli many', '-b', node.local.addresses.value[0] ?? '', '-l', '127.0.0.1:0'];
  expect(await terminal.run(['doctor', ...network])).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(id),
  });
  expect((await terminal.run(['group', 'forget', id, ...network])).code).toBe(0);
});
