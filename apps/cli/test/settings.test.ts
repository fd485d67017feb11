import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { formatInvite, Network } from 'mosaik';
import { networkSecret } from 'mosaik/transport';
import { describe, expect, it } from 'vitest';
import { finderOf } from '../src/node/finders.ts';
import { replaceFile } from '../src/settings/secret.ts';
import { type CommonFlags, type Settings, settingsOf } from '../src/settings/settings.ts';
import { Terminal } from './support/terminal.ts';

const KEY = 'ab'.repeat(32);

function settings(terminal: Terminal, flags: CommonFlags = {}): { settings: Settings; warnings: string[] } {
  const warnings: string[] = [];
  const stream = new PassThrough();
  const io = {
    stdin: stream,
    stdout: stream,
    stderr: stream,
    env: terminal.env,
    folder: terminal.folder,
    interrupted: new AbortController().signal,
    createNetwork: Network.create,
  };
  return { settings: settingsOf(flags, io, (text) => warnings.push(text)), warnings };
}

describe('settings', () => {
  it('come from flags, then the environment, then the file, then the defaults', () => {
    using terminal = new Terminal();
    expect(settings(terminal).settings).toMatchObject({
      network: 'mosaik',
      bootstrap: [],
      timeoutMs: 10_000,
    });
    writeFileSync(join(terminal.folder, 'mosaik.json'), '{"network":"file","bootstrap":["10.0.0.1:1"]}');
    expect(settings(terminal).settings).toMatchObject({
      network: 'file',
      bootstrap: ['10.0.0.1:1'],
    });
    terminal.env = { MOSAIK_NETWORK: 'env', MOSAIK_BOOTSTRAP: '10.0.0.2:2, 10.0.0.3:3' };
    expect(settings(terminal).settings).toMatchObject({
      network: 'env',
      bootstrap: ['10.0.0.2:2', '10.0.0.3:3'],
    });
    const flags = { network: 'flag', bootstrap: ['10.0.0.4:4'], timeout: '0.5' };
    expect(settings(terminal, flags).settings).toMatchObject({
      network: 'flag',
      bootstrap: ['10.0.0.4:4'],
      timeoutMs: 500,
    });
  });

  it('contain the finders of --find, MOSAIK_FIND or the file', async () => {
    using terminal = new Terminal();
    expect(settings(terminal, { mdns: true }).settings.find).toEqual(['mdns']);
    terminal.env = { MOSAIK_FIND: 'mdns dns:shop' };
    expect(settings(terminal).settings.find).toEqual(['mdns', 'dns:shop']);
    expect(settings(terminal, { find: ['mainline'] }).settings.find).toEqual(['mainline']);
    const finders = await Promise.all(['mdns', 'mainline', 'dns:shop:4000'].map(finderOf));
    expect(finders.map(({ name }) => name)).toEqual(['mdns', 'mainline', 'dns shop:4000']);
    await expect(finderOf('udp')).rejects.toThrow('unknown finder "udp"');
    await expect(finderOf('dns:http://shop')).rejects.toThrow('must be a host name');
  });

  it('take network, secret and addresses from the invite in the folder, or from a given one', () => {
    using terminal = new Terminal();
    const write = (file: string, name: string): void =>
      writeFileSync(
        join(terminal.folder, file),
        formatInvite({ name, addresses: ['/ip4/10.0.0.1/tcp/1'], secrets: [networkSecret(KEY)] }),
        { mode: 0o600 },
      );
    write('mosaik.invite', 'mosaik');
    write('shop.copy', 'shop');
    const { settings: read, warnings } = settings(terminal, { bootstrap: ['10.0.0.2:2'] });
    expect(read).toMatchObject({
      network: 'mosaik',
      bootstrap: ['10.0.0.2:2', '/ip4/10.0.0.1/tcp/1'],
    });
    expect(read.secrets.map((secret) => secret.toHex())).toEqual([KEY]);
    expect(JSON.stringify(read)).not.toContain(KEY);
    expect(warnings).toEqual([]);
    expect(settings(terminal, { invite: 'shop.copy' }).settings.network).toBe('shop');
    expect(settings(terminal, { network: 'another' }).settings).toMatchObject({ secrets: [], isOpen: false });
    expect(settings(terminal, { open: true }).settings).toMatchObject({ secrets: [], isOpen: true });
    expect(() => settings(terminal, { invite: 'shop.copy', network: 'mosaik' })).toThrow(
      'is for the network "shop", not for "mosaik"',
    );
  });

  it('use the only invite in the folder, and require a choice between several', () => {
    using terminal = new Terminal();
    const write = (name: string): void =>
      writeFileSync(
        join(terminal.folder, `${name}.invite`),
        formatInvite({ name, addresses: [], secrets: [networkSecret(KEY)] }),
        { mode: 0o600 },
      );
    write('shop');
    expect(settings(terminal).settings.network).toBe('shop');
    write('mosaik');
    expect(() => settings(terminal)).toThrow('this folder has several invites: mosaik.invite, shop.invite');
    expect(settings(terminal, { network: 'shop' }).settings.secrets).toHaveLength(1);
    expect(settings(terminal, { open: true }).settings.secrets).toHaveLength(0);
  });

  it('take the secret of the network from the environment instead of an invite', () => {
    using terminal = new Terminal();
    const invite = formatInvite({ name: 'town', addresses: [], secrets: 'cd'.repeat(32) });
    writeFileSync(join(terminal.folder, 'town.invite'), invite, { mode: 0o600 });
    terminal.env = { MOSAIK_SECRET: KEY, MOSAIK_NETWORK: 'shop' };
    const { settings: read } = settings(terminal);
    expect(read).toMatchObject({ network: 'shop', inviteFile: undefined });
    expect(read.secrets.map((secret) => secret.toHex())).toEqual([KEY]);
    terminal.env = { MOSAIK_SECRET: KEY };
    expect(settings(terminal, { invite: 'town.invite' }).settings.network).toBe('town');
    expect(settings(terminal, { open: true }).settings.secrets).toEqual([]);
    terminal.env = { MOSAIK_SECRET: 'hunter2' };
    expect(() => settings(terminal)).toThrow('MOSAIK_SECRET is invalid: secret must be 32 random bytes');
    expect(() => settings(terminal)).not.toThrow('hunter2');
  });

  it('prefer a secret from the environment to an open network in the file', () => {
    using terminal = new Terminal();
    writeFileSync(join(terminal.folder, 'mosaik.json'), '{ "open": true }');
    expect(settings(terminal).settings.isOpen).toBe(true);
    terminal.env = { MOSAIK_SECRET: KEY };
    expect(settings(terminal).settings).toMatchObject({ isOpen: false, secrets: [expect.anything()] });
  });

  it('refuse an invite that is damaged or given on the command line, without printing it', () => {
    using terminal = new Terminal();
    const text = formatInvite({ name: 'shop', addresses: [], secrets: [networkSecret(KEY)] });
    writeFileSync(join(terminal.folder, 'cut.invite'), text.slice(0, -5), { mode: 0o600 });
    for (const [invite, problem] of [
      ['cut.invite', 'must be complete and unchanged'],
      [text, 'takes a file'],
      ['missing.invite', 'cannot read'],
    ] as const) {
      expect(() => settings(terminal, { invite })).toThrow(problem);
      expect(() => settings(terminal, { invite })).not.toThrow(text.slice(13, 40));
    }
  });

  it('resolve the key file relative to the settings file, and never print the key', () => {
    using terminal = new Terminal();
    writeFileSync(join(terminal.folder, 'node.key'), `${KEY}\n`, { mode: 0o600 });
    writeFileSync(join(terminal.folder, 'mosaik.json'), '{"secretKeyFile":"node.key"}');
    const { settings: read, warnings } = settings(terminal);
    expect(read.secretKey?.toHex()).toBe(KEY);
    expect(JSON.stringify(read)).not.toContain(KEY);
    expect(warnings).toEqual([]);
  });

  it('do not repeat a key that is given instead of its file, or a file that is not JSON', () => {
    using terminal = new Terminal();
    expect(() => settings(terminal, { key: KEY })).toThrow(
      /^a secret was given instead of the path of its file$/,
    );
    writeFileSync(join(terminal.folder, 'mosaik.json'), KEY);
    expect(() => settings(terminal)).toThrow(/mosaik\.json is not JSON$/);
  });

  it('warn of a key file that others can read', () => {
    using terminal = new Terminal();
    writeFileSync(join(terminal.folder, 'node.key'), KEY, { mode: 0o644 });
    expect(settings(terminal, { key: 'node.key' }).warnings).toEqual([expect.stringContaining('chmod 600')]);
  });

  it('do not warn of the credentials of a service', () => {
    using terminal = new Terminal();
    terminal.env = { CREDENTIALS_DIRECTORY: terminal.folder };
    writeFileSync(join(terminal.folder, 'node.key'), KEY, { mode: 0o440 });
    const { settings: read, warnings } = settings(terminal, { key: 'node.key' });
    expect(read.secretKey?.toHex()).toBe(KEY);
    expect(warnings).toEqual([]);
  });
});

it('replacing a file through a symbolic link replaces its target', () => {
  using terminal = new Terminal();
  const [target, link] = [join(terminal.folder, 'target'), join(terminal.folder, 'link')];
  writeFileSync(target, 'old');
  symlinkSync(target, link);
  replaceFile(link, 'new', 0o600);
  expect(readFileSync(target, 'utf8')).toBe('new\n');
});
