import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatInvite, parseInvite } from 'mosaik';
import { networkSecret } from 'mosaik/transport';
import { expect, it, vi } from 'vitest';
import { type Running, Terminal } from './support/terminal.ts';

/** Creates a network with an authority and a bootstrap node. */
class Shop {
  readonly terminal = new Terminal();

  async start(): Promise<Running> {
    const { terminal } = this;
    terminal.env = { MOSAIK_PRESET: 'local', MOSAIK_LISTEN: '127.0.0.1:0' };
    const first = terminal.start(['bootstrap', '--network', 'shop', '--json']);
    await first.until('stdout', '\n');
    first.interrupt();
    await first.code;
    expect((await terminal.run(['authority', 'init', 'shop.invite'])).code).toBe(0);
    terminal.env['MOSAIK_INVITE'] = 'shop.invite';
    await this.join('seed', 'archive');
    return await this.bootstrap(this.flags('seed'));
  }

  /** Starts the node through which later commands join. */
  async bootstrap(flags: readonly string[]): Promise<Running> {
    const { terminal } = this;
    const bootstrap = terminal.start(['bootstrap', '--json', ...flags]);
    await bootstrap.until('stdout', '\n');
    terminal.env['MOSAIK_BOOTSTRAP'] = JSON.parse(bootstrap.stdout).addresses[0];
    return bootstrap;
  }

  /** Creates a key and a pass. Returns the peer id. */
  async join(name: string, role: string): Promise<string> {
    const { peerId } = JSON.parse((await this.terminal.run(['keygen', `${name}.key`, '--json'])).stdout);
    await this.issue(name, [peerId, '--role', role]);
    return peerId;
  }

  async issue(name: string, argv: readonly string[]): Promise<void> {
    const { code } = await this.terminal.run(['authority', 'issue', ...argv, '--out', `${name}.pass`]);
    expect(code).toBe(0);
  }

  flags(name: string): readonly string[] {
    return ['--key', `${name}.key`, '--pass', `${name}.pass`];
  }

  peers(name: string): ReturnType<Terminal['run']> {
    return this.terminal.run(['peers', '--json', ...this.flags(name)]);
  }
}

it('only nodes with a pass are members, until it is revoked', { timeout: 60_000 }, async () => {
  const shop = new Shop();
  const { terminal } = shop;
  const bootstrap = await shop.start();
  const file = join(terminal.folder, 'shop.authority');
  expect(statSync(file).mode & 0o777).toBe(0o600);
  const { secretKey } = JSON.parse(readFileSync(file, 'utf8')) as { secretKey: string };

  const peer = await shop.join('guest', 'matcher');
  expect(JSON.parse((await shop.peers('guest')).stdout)).toMatchObject([{ roles: ['archive'] }]);
  const stranger = await terminal.run(['peers']);
  expect(stranger.stderr).toContain('this node has no membership pass');
  expect(stranger.stderr).toContain('--key FILE and --pass FILE');
  expect(stranger.code).toBe(1);
  const keyless = await terminal.run(['peers', '--pass', 'guest.pass']);
  expect(keyless).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('give that key with --key FILE'),
  });

  const revoked = await terminal.run(['authority', 'revoke', peer.slice(0, 8)]);
  expect(revoked.stdout).toContain('1 node confirmed it');
  expect(await shop.peers('guest')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('or the pass of this node is revoked'),
  });
  const listed = await terminal.run(['authority', 'list', '--json']);
  expect(JSON.parse(listed.stdout)).toMatchObject([
    { roles: ['archive'], state: 'valid' },
    { peer, state: 'revoked' },
  ]);
  const pass = readFileSync(join(terminal.folder, 'guest.pass'), 'utf8');
  expect((await terminal.run(['authority', 'renew', peer, '--out', 'guest.pass'])).stderr).toContain(
    'is revoked',
  );
  expect(readFileSync(join(terminal.folder, 'guest.pass'), 'utf8')).toBe(pass);
  await shop.issue('guest', [peer]);
  expect((await shop.peers('guest')).code).toBe(0);
  expect(revoked.stdout + revoked.stderr + listed.stdout).not.toContain(secretKey);

  // According to the file, the last pass of the guest has expired. It may have another one.
  const authority = JSON.parse(readFileSync(file, 'utf8'));
  for (const each of authority.peers) each.expiresAtMs = 0;
  writeFileSync(file, JSON.stringify(authority));
  expect((await terminal.run(['authority', 'revoke', peer])).stdout).toContain('1 node confirmed it');
  expect((await shop.peers('guest')).code).toBe(1);

  bootstrap.interrupt();
  expect(await bootstrap.code).toBe(0);
  terminal[Symbol.dispose]();
});

it('an authority is replaced by the steps that the command prints', async () => {
  using terminal = new Terminal();
  const file = join(terminal.folder, 'shop.invite');
  const secrets = [networkSecret('ab'.repeat(32))];
  writeFileSync(file, formatInvite({ name: 'shop', addresses: [], secrets }), { mode: 0o600 });
  const init = (...more: string[]) => terminal.run(['authority', 'init', 'shop.invite', ...more]);
  const authorities = (): number => parseInvite(readFileSync(file, 'utf8').trim()).authorities?.length ?? 0;

  expect((await init()).stdout).toContain('give each node a pass first');
  const refused = await init();
  expect(refused.stderr).toContain('rename the file to shop.authority.old');
  renameSync(join(terminal.folder, 'shop.authority'), join(terminal.folder, 'shop.authority.old'));
  expect((await init()).stdout).toContain('mosaik authority init shop.invite --finish');
  expect(authorities()).toBe(2);
  expect((await terminal.run(['authority', 'issue', 'ab'.repeat(32)])).code).toBe(0);
  const [current, old, aside] = ['', '.old', '.new'].map((ending) =>
    join(terminal.folder, `shop.authority${ending}`),
  ) as [string, string, string];
  renameSync(current, aside);
  renameSync(old, current);
  expect((await init('--finish')).stderr).toContain('is not the newest authority');
  renameSync(aside, current);
  expect((await init('--finish')).stdout).toContain('has only this authority');
  expect(authorities()).toBe(1);
});

it('a revocation fails if only a revoked bootstrap node receives it', { timeout: 60_000 }, async () => {
  const shop = new Shop();
  using terminal = shop.terminal;
  const bootstrap = await shop.start();
  const guest = await shop.join('guest', 'matcher');
  await shop.join('other', 'archive');
  const other = terminal.start(['sub', 'news', ...shop.flags('other')]);
  await vi.waitUntil(async () => JSON.parse((await shop.peers('guest')).stdout).length === 2, {
    timeout: 20_000,
  });
  const seed = JSON.parse((await terminal.run(['authority', 'list', '--json'])).stdout)[0].peer;
  expect((await terminal.run(['authority', 'revoke', seed])).stdout).toContain('1 node confirmed it');
  other.interrupt();
  await other.code;

  expect(await terminal.run(['authority', 'revoke', guest])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('give the address of a member with --bootstrap'),
  });
  bootstrap.interrupt();
  await bootstrap.code;
});

it('a revocation also sends an earlier one that has reached no node', { timeout: 60_000 }, async () => {
  const shop = new Shop();
  using terminal = shop.terminal;
  const first = await shop.start();
  const [guest, other] = [await shop.join('guest', 'matcher'), await shop.join('other', 'archive')];
  first.interrupt();
  await first.code;
  expect((await terminal.run(['authority', 'revoke', guest, '--timeout', '200ms'])).code).toBe(1);
  delete terminal.env['MOSAIK_BOOTSTRAP'];
  const second = await shop.bootstrap(shop.flags('seed'));
  expect((await shop.peers('guest')).code).toBe(0);
  expect((await terminal.run(['authority', 'revoke', other])).code).toBe(0);
  const refused = await terminal.run(['peers', '--timeout', '1s', ...shop.flags('guest')]);
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('revoked') });
  second.interrupt();
  await second.code;
});

it('a revocation fails while the node is a member by the pass of a former authority', {
  timeout: 60_000,
}, async () => {
  const shop = new Shop();
  using terminal = shop.terminal;
  const first = await shop.start();
  const guest = await shop.join('guest', 'matcher');
  first.interrupt();
  await first.code;
  renameSync(join(terminal.folder, 'shop.authority'), join(terminal.folder, 'shop.authority.old'));
  await terminal.run(['authority', 'init', 'shop.invite']);
  const nodes = [await shop.bootstrap(shop.flags('seed'))];
  const member = terminal.start(['sub', 'news', ...shop.flags('guest')]);
  await shop.join('admin', 'operator');
  await vi.waitUntil(async () => (await shop.peers('admin')).stdout.includes(guest), { timeout: 20_000 });

  expect(await terminal.run(['authority', 'revoke', guest])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('is still a member, because its pass is from another authority'),
  });
  const again = await terminal.run(['authority', 'revoke', guest, '--authority', 'shop.authority.old']);
  expect(again).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('a pass of the other authority remains valid'),
  });
  for (const node of [...nodes, member]) node.interrupt();
  await Promise.all([...nodes, member].map(({ code }) => code));
});

it('a node with --no-require-passes connects to nodes without a pass, and to those that require one', {
  timeout: 60_000,
}, async () => {
  const shop = new Shop();
  using terminal = shop.terminal;
  const first = await shop.start();
  first.interrupt();
  await first.code;
  const { name, addresses, secrets } = parseInvite(
    readFileSync(join(terminal.folder, 'shop.invite'), 'utf8').trim(),
  );
  writeFileSync(join(terminal.folder, 'former'), formatInvite({ name, addresses, secrets }), { mode: 0o600 });
  const node = await shop.bootstrap([...shop.flags('seed'), '--no-require-passes']);
  await shop.join('guest', 'matcher');

  expect(JSON.parse((await shop.peers('guest')).stdout)).toMatchObject([{ roles: ['archive'] }]);
  expect((await terminal.run(['peers', '--invite', 'former'])).code).toBe(0);
  node.interrupt();
  await node.code;
});

it('passes that are issued at the same time are all recorded', { timeout: 60_000 }, async () => {
  const shop = new Shop();
  using terminal = shop.terminal;
  const bootstrap = await shop.start();
  await Promise.all(['a', 'b', 'c'].map((digit) => shop.issue(digit, [digit.repeat(64)])));
  expect(JSON.parse((await terminal.run(['authority', 'list', '--json'])).stdout)).toHaveLength(4);
  bootstrap.interrupt();
  expect(await bootstrap.code).toBe(0);
});
