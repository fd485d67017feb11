import type { LinkEnd } from '@mosaik/transport';
import { describe, expect, it } from 'vitest';
import { BulkQueue } from '../../src/bonds/bulk-queue.ts';

const KIB = 1024;
const GROUPS = { a: {}, b: {}, c: {} };

/** A queue on a link that only sends when the test drains it. */
function start() {
  const names = new Map<Uint8Array, string>();
  const accepted: string[] = [];
  let empty = Promise.withResolvers<void>();
  const link = {
    end: undefined as LinkEnd | undefined,
    stats: { unsentBytes: 0 },
    flushed: () => empty.promise,
    trySendEncoded(frame: Uint8Array) {
      accepted.push(names.get(frame) as string);
      link.stats.unsentBytes += frame.length;
      return true;
    },
  };
  const queue = new BulkQueue(link);
  return {
    link,
    queue,
    accepted,
    /** Sends a frame of the group with which its name begins. */
    send(name: string, kib: number): boolean {
      const frame = new Uint8Array(kib * KIB);
      names.set(frame, name);
      return queue.send(GROUPS[name[0] as keyof typeof GROUPS], frame);
    },
    async drain(): Promise<void> {
      link.stats.unsentBytes = 0;
      empty.resolve();
      empty = Promise.withResolvers();
      await new Promise((resolve) => setImmediate(resolve));
    },
  };
}

describe('the queue of a congested bulk link', () => {
  it('lets groups take turns, each in its own order', async () => {
    const { send, drain, accepted } = start();
    for (const name of ['a1', 'a2', 'a3', 'b1', 'b2']) send(name, 512);
    send('a4', 1);
    for (let turn = 0; turn < 5; turn++) await drain();
    expect(accepted.join(' ')).toBe('a1 a2 b1 a3 b2 a4');
  });

  it('lets a limited number of small frames overtake each turn', async () => {
    const { send, drain, accepted } = start();
    for (const name of ['a1', 'a2', 'a3']) send(name, 512);
    const small = Array.from({ length: 20 }, (_, index) => `b${index}`);
    for (const name of small) send(name, 4);
    await drain();
    await drain();
    expect(accepted).toEqual(['a1', ...small.slice(0, 16), 'a2', ...small.slice(16), 'a3']);
  });

  it('refuses large frames beyond 32 MiB, but no small ones of other groups', () => {
    const { send } = start();
    for (let count = 0; count < 32; count++) expect(send('a', KIB)).toBe(true);
    expect(send('b', 8 * KIB)).toBe(true);
    expect([send('a', 1), send('b', KIB), send('c', 1)]).toEqual([false, false, true]);
  });

  it('sends a short backlog after the next turn, in its order', async () => {
    const { send, drain, accepted } = start();
    for (const name of ['a1', 'a2', 'b1']) send(name, 512);
    send('c1', 10);
    send('c2', 1);
    await drain();
    expect(accepted.join(' ')).toBe('a1 a2 c1 c2');
  });

  it('sends a limited number of short backlogs after each turn', async () => {
    const { send, drain, accepted } = start();
    for (const name of ['a1', 'a2', 'a3']) send(name, 512);
    for (const name of ['b1', 'c1']) send(name, 64);
    await drain();
    expect(accepted.join(' ')).toBe('a1 a2 b1');
  });

  it('passes all frames on before the link is closed', () => {
    const { send, queue, accepted } = start();
    for (const name of ['a1', 'a2', 'a3']) send(name, 512);
    queue.flush();
    expect(accepted).toEqual(['a1', 'a2', 'a3']);
  });

  it('drops its frames when the link has ended', async () => {
    const { send, drain, link, accepted } = start();
    for (const name of ['a1', 'a2', 'a3']) send(name, 512);
    link.end = { kind: 'closed', by: 'remote', code: 0, reason: '' };
    await drain();
    expect([accepted, send('b', 1)]).toEqual([['a1'], false]);
  });
});
