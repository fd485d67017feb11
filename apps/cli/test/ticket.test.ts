import { generateKeyPairSync } from 'node:crypto';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { jwtTicket } from '@mosaik/tickets';
import { Network } from 'mosaik';
import { expect, it } from 'vitest';
import { Terminal } from './support/terminal.ts';

const peer = 'ab'.repeat(32);

function keysIn({ folder }: Terminal): void {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  writeFileSync(join(folder, 'key.pem'), privateKey.export({ type: 'pkcs8', format: 'pem' }));
  writeFileSync(join(folder, 'public.pem'), publicKey.export({ type: 'spki', format: 'pem' }));
}

it('ticket issue prints a ticket, which show explains and check accepts only for the same node', async () => {
  using terminal = new Terminal();
  keysIn(terminal);
  const options = ['--network', 'shop', '--issuer', 'ops'];
  const issued = await terminal.run([
    ...['ticket', 'issue', peer, '--signing-key', 'key.pem', ...options],
    ...['--claim', 'roles=["admin"]', '--claim', 'plan=gold'],
  ]);
  expect(issued).toMatchObject({ code: 0, stderr: expect.stringContaining('valid until') });
  writeFileSync(join(terminal.folder, 'node.ticket'), issued.stdout);

  const shown = await terminal.run(['ticket', 'show', 'node.ticket']);
  for (const line of [/^alg +EdDSA/m, /^roles +\["admin"\]/m, /^plan +gold/m, /^exp +\d{4}-/m])
    expect(shown.stdout).toMatch(line);

  const check = (...argv: string[]): ReturnType<Terminal['run']> =>
    terminal.run(['ticket', 'check', 'node.ticket', '--signing-key', 'public.pem', ...argv]);
  expect(await check('--peer', peer, ...options)).toMatchObject({ code: 0, stdout: 'the ticket is valid\n' });
  const copied = await check('--peer', 'cd'.repeat(32), ...options);
  expect(copied).toMatchObject({ code: 1, stdout: expect.stringContaining('another peer (sub)') });
  const elsewhere = await check('--peer', peer, '--network', 'production');
  expect(elsewhere).toMatchObject({ code: 1, stdout: expect.stringContaining('(aud)') });
});

it('doctor names the check that the ticket of a node fails', async () => {
  using terminal = new Terminal();
  keysIn(terminal);
  const issued = await terminal.run([
    'ticket',
    'issue',
    peer,
    '--signing-key',
    'key.pem',
    '--network',
    'shop',
  ]);
  await using node = await Network.create('shop', { listen: ['127.0.0.1:0'] });
  node.discovery.addTicket(jwtTicket(issued.stdout.trim()));
  const address = node.local.addresses.value[0] ?? '';
  const doctor = await terminal.run([
    ...['doctor', '--network', 'shop', '--bootstrap', address, '--listen', '127.0.0.1:0'],
    ...['--ticket-key', 'public.pem'],
  ]);
  expect(doctor.stdout).toContain('is refused: it is issued to another peer (sub)');
  expect(doctor.code).toBe(1);
});

it('ticket issue warns of a readable key and a long lifetime, and refuses what it cannot sign', async () => {
  using terminal = new Terminal();
  keysIn(terminal);
  chmodSync(join(terminal.folder, 'key.pem'), 0o644);
  const key = ['--signing-key', 'key.pem', '--network', 'shop'];
  const issue = (...argv: string[]) => terminal.run(['ticket', 'issue', peer, ...key, ...argv]);
  const long = await issue('--hours', '48');
  expect(long.stderr).toMatch(/other users can read.*maxLifetimeMs/s);
  writeFileSync(join(terminal.folder, 'long'), long.stdout);
  const check = ['ticket', 'check', 'long', '--peer', peer, ...key];
  expect((await terminal.run(check)).code).toBe(1);
  expect((await terminal.run([...check, '--max-hours', '48'])).code).toBe(0);
  expect((await issue('--hours', '9999999999')).code).toBe(2);
  expect((await issue('--claim', 'uid=9007199254740993')).code).toBe(2);
});

it('ticket show prints the header and the claims of a forged token as they are', async () => {
  using terminal = new Terminal();
  const parts = [{ alg: 'HS256' }, { alg: 'EdDSA', exp: 1e18, role: 'user\nrole  admin' }, 'signature'];
  const token = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  writeFileSync(join(terminal.folder, 'forged'), token);
  const { stdout } = await terminal.run(['ticket', 'show', 'forged']);
  expect(stdout).toMatch(/^alg +HS256\nalg +EdDSA\nexp +10{18}\nrole +"user\\nrole {2}admin"$/m);
  expect((await terminal.run(['ticket', 'show', 'missing'])).code).toBe(2);
});
