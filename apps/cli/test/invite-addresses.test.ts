import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { join } from 'node:path';
import { Network, parseInvite } from 'mosaik';
import { createWatch } from 'mosaik/primitives';
import { beforeEach, expect, it, vi } from 'vitest';
import { Terminal } from './support/terminal.ts';

const INTERFACES = {
  docker0: [{ address: '172.17.0.1' }],
  'br-0123456789ab': [{ address: '172.18.0.1' }],
  'br-lan': [{ address: '172.20.0.5' }],
  eth0: [{ address: '192.168.1.5' }],
};

beforeEach(() => {
  const interfaces = vi.spyOn(os, 'networkInterfaces').mockReturnValue(INTERFACES as never);
  syncBuiltinESMExports();
  return () => {
    interfaces.mockRestore();
    syncBuiltinESMExports();
  };
});

const addressOf = (host: string): string => `/ip4/${host}/tcp/4747`;

it.each([
  [
    'omits the bridges of containers',
    ['127.0.0.1', '172.17.0.1', '172.18.0.1', '172.20.0.5', '192.168.1.5'],
    [],
    ['172.20.0.5', '192.168.1.5'],
  ],
  ['contains a bridge if the machine has no other network', ['127.0.0.1', '172.17.0.1'], [], ['172.17.0.1']],
  [
    'contains a bridge that the user has announced',
    ['172.17.0.1', '192.168.1.5'],
    ['--announce', '172.17.0.1:4747', '--announce', '192.168.1.5:4747'],
    ['172.17.0.1', '192.168.1.5'],
  ],
])('the invite %s', async (_, hosts, flags, expected) => {
  using terminal = new Terminal();
  const { create } = Network;
  using _create = vi.spyOn(Network, 'create').mockImplementation(async (...values) => {
    const node = await create(...values);
    const local = Object.create(node.local, { addresses: { value: createWatch(hosts.map(addressOf)) } });
    return Object.create(node, { local: { value: local } });
  });
  const bootstrap = terminal.start(['bootstrap', '--json', '-n', 'shop', '-l', '127.0.0.1:0', ...flags]);
  await bootstrap.until('stdout', '\n');
  bootstrap.interrupt();
  expect(await bootstrap.code).toBe(0);
  const invite = parseInvite(readFileSync(join(terminal.folder, 'shop.invite'), 'utf8'));
  expect(invite.addresses).toEqual(expected.map(addressOf));
});
