import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createScope, InvalidArgumentError, systemRuntime } from '@mosaik/primitives';
import { describe, expect, it, onTestFinished } from 'vitest';
import { usePass } from '../../src/libp2p/admission/pass-file.ts';
import { formatPass } from '../../src/membership/pass.ts';
import { Clock, member, membershipAt, passOf } from '../membership/support.ts';

function passFile(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-pass-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return join(folder, 'node.pass');
}

describe('the pass of a node', () => {
  it('is read from a file, and renewed when the file is replaced', async () => {
    const file = passFile();
    writeFileSync(file, formatPass(await passOf()));
    const membership = membershipAt(new Clock(), member.peerId);
    const source = await usePass(membership, file);
    expect(membership.own.value?.serial).toBe(1);
    await using scope = createScope({
      runtime: systemRuntime,
      name: 'test',
      onError: (error) => expect.fail(error.message),
    });
    source?.watch(scope, membership);
    writeFileSync(`${file}.new`, formatPass(await passOf({ serial: 2 })));
    renameSync(`${file}.new`, file);
    await membership.own.until((pass) => pass?.serial === 2);
  });

  it('is refused at the start when the file does not exist or contains no pass', async () => {
    const file = passFile();
    const membership = membershipAt(new Clock(), member.peerId);
    await expect(usePass(membership, file)).rejects.toThrow(/ENOENT/);
    writeFileSync(file, '');
    await expect(usePass(membership, file)).rejects.toThrow(`${file}, which is empty`);
    writeFileSync(file, 'hello');
    await expect(usePass(membership, file)).rejects.toBeInstanceOf(InvalidArgumentError);
  });
});
