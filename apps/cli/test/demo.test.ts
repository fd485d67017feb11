import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Terminal } from './support/terminal.ts';

const DEADLINE_MS = 150_000;
const ORDERS = new URL('../../demo/orders.ndjson', import.meta.url);

describe('mosaik demo', () => {
  it('starts the processes, shows them forming, and ends early with a report', {
    tags: 'slow',
    timeout: DEADLINE_MS,
  }, async () => {
    using terminal = new Terminal();
    const orders = readFileSync(ORDERS, 'utf8').split('\n').slice(0, 90);
    writeFileSync(join(terminal.folder, 'my.ndjson'), ['not an order', ...orders].join('\n'));
    const running = terminal.start(['demo', '--input', 'my.ndjson', '--watch']);
    await running.until('stdout', 'skipped line 1');
    await running.until('stdout', ' in term ');
    running.interrupt();
    expect(await running.code, running.stdout).toBe(0);
    expect(running.stdout).toMatch(/orders lost +0\n.*orders duplicated +0\n/);
    // No process was killed, and none joined late.
    expect(running.stdout).toMatch(
      / \? {2}orders continued after the leader was killed: the demo was ended early/,
    );
    expect(running.stderr).toBe('');
  });

  it.each([
    [['demo', '--input', 'nope.ndjson'], 'nope.ndjson cannot be read'],
    [['demo', '--input', 'few.ndjson'], 'must contain at least 3 orders, got 1'],
    [['demo', '--watch', '--json'], 'cannot be combined'],
    [['demo', '--network', 'a'], 'demo has no option --network'],
  ])('mosaik %j is a mistake', async (argv, message) => {
    using terminal = new Terminal();
    writeFileSync(
      join(terminal.folder, 'few.ndjson'),
      '{"side":"buy","symbol":"ACME","price":10150,"quantity":5}\n',
    );
    const { code, stdout, stderr } = await terminal.run(argv);
    expect(stderr).toContain(message);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  });
});
