import { expect, it } from 'vitest';
import { startChild } from '../support/child.ts';
import { inFolder } from '../support/folder.ts';
import type { Processed } from '../support/processing.ts';
import { until } from '../support/wait.ts';

it('processOnce counts each datum once, although its process is killed twice', {
  tags: 'slow',
  timeout: 120_000,
}, async () => {
  await inFolder(async (folder) => {
    let count = 0;
    for (const isSending of [true, true, false]) {
      await using child = await startChild('processing', { folder, isSending });
      const processed = () => child.call<Processed>('processed');
      const isEnough = (now: Processed): boolean =>
        isSending ? now.count >= count + 100 : now.count === now.sent;
      await until('numbers are processed', 60_000, async () => isEnough(await processed()));
      const { sent, sum, ...last } = await processed();
      expect(last.count).toBeGreaterThanOrEqual(count);
      count = last.count;
      if (!isSending) expect({ count, sum }).toEqual({ count: sent, sum: (sent * (sent - 1)) / 2 });
      child.signal('SIGKILL');
      await child.exited;
    }
  });
});
