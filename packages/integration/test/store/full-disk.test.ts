import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { launcherRefused, startPlain, withSmallDisk } from '../support/plain-program.ts';

const refused = await launcherRefused(withSmallDisk(tmpdir()));

it.skipIf(refused !== undefined).each(['by itself', 'during a backup'])(
  'a stream that has filled its disk %s continues when its old data has expired',
  { tags: 'slow', timeout: 60_000 },
  async (company) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'mosaik-full-'));
    await using program = startPlain('fills-disk', [folder.path, company], withSmallDisk(folder.path));
    await expect.poll(() => program.hasEnded, { timeout: 30_000 }).toBe(true);
    expect(program.stdout, program.stderr).toBe('ERR_LOG_IO\nstored\n');
  },
);
