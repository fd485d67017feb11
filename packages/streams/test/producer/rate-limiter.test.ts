import { createScope } from '@mosaik/primitives';
import { createWorld, type World } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { type LimitedSender, RateLimiter } from '../../src/producer/subscribers/rate-limiter.ts';

const RATE = 100_000;

/** Wants to send blocks of a certain size endlessly. */
class Greedy implements LimitedSender {
  sent = 0;
  readonly #egress: RateLimiter;
  readonly bytes: number;

  constructor(egress: RateLimiter, bytes: number) {
    this.#egress = egress;
    this.bytes = bytes;
  }

  start(): void {
    while (this.#egress.request(this, this.bytes)) this.sent += this.bytes;
  }

  onTurn(): void {
    this.sent += this.bytes;
    this.start();
  }
}

function run(test: (egress: RateLimiter, world: World) => Promise<void>): Promise<void> {
  const world = createWorld();
  return world.run(async () => {
    const { runtime } = world.host('sender');
    const fail = (error: Error): void => {
      throw error;
    };
    const scope = createScope({ runtime, name: 'the rate limit of a producer', onError: fail });
    await test(new RateLimiter(scope, RATE), world);
    await scope.close();
  });
}

describe('egress', () => {
  it('is kept', () =>
    run(async (egress, world) => {
      const sender = new Greedy(egress, 1_000);
      sender.start();
      await world.sleep(10_000);
      expect(sender.sent).toBeGreaterThan(0.98 * 10 * RATE);
      expect(sender.sent).toBeLessThan(10.2 * RATE);
    }));

  it('is kept with blocks larger than a second of it', () =>
    run(async (egress, world) => {
      const sender = new Greedy(egress, 3 * RATE);
      sender.start();
      await world.sleep(60_000);
      expect(sender.sent).toBeGreaterThanOrEqual(57 * RATE);
      expect(sender.sent).toBeLessThanOrEqual(63 * RATE);
    }));

  it('lets consumers take turns, with one block each', () =>
    run(async (egress, world) => {
      const senders = [200, 1_000, 5_000, 20_000].map((bytes) => new Greedy(egress, bytes));
      for (const sender of senders) sender.start();
      const before = senders.map(({ sent }) => sent);
      await world.sleep(60_000);
      const blocks = senders.map(({ sent, bytes }, index) => (sent - (before[index] ?? 0)) / bytes);
      expect(Math.min(...blocks)).toBeGreaterThan(200);
      expect(Math.max(...blocks) - Math.min(...blocks)).toBeLessThanOrEqual(1);
    }));

  it('gives no extra share after an idle time, and the share of a leaving consumer to the others', () =>
    run(async (egress, world) => {
      const [first, second] = [new Greedy(egress, 1_000), new Greedy(egress, 1_000)];
      first.start();
      await world.sleep(10_000);
      second.start();
      const before = first.sent;
      await world.sleep(10_000);
      expect((first.sent - before) / second.sent).toBeCloseTo(1, 1);
      egress.leave(second);
      const [alone, gone] = [first.sent, second.sent];
      await world.sleep(10_000);
      expect(first.sent - alone).toBeGreaterThan(0.98 * 10 * RATE);
      expect(second.sent).toBe(gone);
    }));
});
