import type { LinkEnd } from '@mosaik/transport';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BulkQueue } from '../../src/bonds/bulk-queue.ts';
import { Reassembly } from '../../src/bonds/fragments.ts';

const KIB = 1024;
const GROUPS = { a: {}, b: {}, c: {} };

/** A queue on a link that only sends when the test drains it. */
function start(roomKib = Number.POSITIVE_INFINITY) {
  const sent: { readonly name: string; readonly frame: Buffer }[] = [];
  /** Names of the frames that have reached the link completely. */
  const accepted: string[] = [];
  const reassembly = new Reassembly();
  let empty = Promise.withResolvers<void>();
  const link = {
    end: undefined as LinkEnd | undefined,
    stats: { unsentBytes: 0, sentBytes: 0 },
    get roomBytes(): number {
      return roomKib * KIB - link.stats.unsentBytes;
    },
    flushed: () => empty.promise,
    trySendEncoded(message: Uint8Array) {
      const whole = reassembly.take(message);
      if (whole !== undefined)
        accepted.push(sent.find(({ frame }) => frame.equals(whole))?.name ?? 'damaged');
      link.stats.unsentBytes += message.length;
      link.stats.sentBytes += message.length;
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
      const frame = Buffer.alloc(kib * KIB, `${name} frame `);
      sent.push({ name, frame });
      return queue.send(GROUPS[name[0] as keyof typeof GROUPS], frame);
    },
    async drain(times = 1): Promise<void> {
      for (let count = 0; count < times; count++) {
        link.stats.unsentBytes = 0;
        empty.resolve();
        empty = Promise.withResolvers();
        await new Promise((resolve) => setImmediate(resolve));
      }
    },
  };
}

describe('the queue of a congested bulk link', () => {
  it('does not divide frames on a fast connection', async () => {
    const { send, drain, accepted, link } = start();
    for (const name of ['a1', 'a2', 'b1']) send(name, 512);
    await drain(2);
    expect([accepted.length, link.stats.sentBytes]).toEqual([3, 3 * 512 * KIB]);
  });

  it('sends a short backlog between the fragments of a large frame, in its order', async () => {
    const { send, drain, accepted, link } = start(16);
    for (const name of ['a1', 'b1']) send(name, 512);
    await drain(3);
    send('c1', 10);
    send('c2', 1);
    await drain();
    expect(accepted).toEqual(['c1', 'c2']);
    expect(link.stats.sentBytes).toBeLessThan(65 * KIB);
  });

  it('completes frames of the same size one after the other', async () => {
    const { send, drain, accepted } = start(16);
    for (const name of ['a1', 'b1', 'c1']) send(name, 512);
    await drain(33);
    expect(accepted).toEqual(['a1']);
  });

  it('gives a long backlog three quarters of the bytes while short ones could fill the link', async () => {
    const { send, drain, accepted } = start(16);
    send('a1', 512);
    for (let round = 0; round < 65; round++) {
      send(`${round % 2 ? 'b' : 'c'}${round}`, 16);
      await drain();
    }
    expect(accepted).toContain('a1');
  });

  it('lets a group send many small frames in one turn', async () => {
    const { send, drain, accepted } = start();
    for (const name of ['a1', 'a2', 'a3', 'a4', 'a5']) send(name, 256);
    for (let index = 0; index < 500; index++) send(`b${index}`, 4);
    await drain(4);
    expect(accepted).toContain('b63');
  });

  it('delivers the frames of each group intact and in order, also if the link is then closed', async () => {
    const step = fc.record({
      group: fc.constantFrom('a', 'b', 'c'),
      kib: fc.integer({ min: 1, max: 300 }),
      drains: fc.nat(4),
    });
    await fc.assert(
      fc.asyncProperty(fc.integer({ min: 1, max: 400 }), fc.array(step), async (roomKib, steps) => {
        const { send, drain, queue, accepted } = start(roomKib);
        for (const [index, { group, kib, drains }] of steps.entries()) {
          send(`${group}${index}`, kib);
          await drain(drains);
        }
        queue.flush();
        const byGroup = (names: string[]) => Object.groupBy(names, (name) => name.charAt(0));
        expect(byGroup(accepted)).toEqual(byGroup(steps.map(({ group }, index) => `${group}${index}`)));
      }),
    );
  });

  it('refuses large frames beyond 32 MiB, but no small ones of other groups', () => {
    const { send } = start();
    for (let count = 0; count < 32; count++) expect(send('a', KIB)).toBe(true);
    expect(send('b', 8 * KIB)).toBe(true);
    expect([send('a', 1), send('b', KIB), send('c', 1)]).toEqual([false, false, true]);
  });

  it('runs a deferred task after a turn, and not after each fragment', async () => {
    const { send, drain, queue } = start(64);
    for (let count = 0; count < 8; count++) send('a', KIB);
    let runs = 0;
    for (let count = 0; count < 3; count++) void queue.defer(async () => void runs++);
    await drain(20);
    expect(runs).toBe(1);
  });

  it('drops its frames when the link has ended', async () => {
    const { send, drain, link, accepted } = start();
    for (const name of ['a1', 'a2', 'a3']) send(name, 512);
    link.end = { kind: 'closed', by: 'remote', code: 0, reason: '' };
    await drain();
    expect([accepted, send('b', 1)]).toEqual([['a1'], false]);
  });
});
