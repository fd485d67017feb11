import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { LogDisk } from '@mosaik/store/simulated';
import { createWorld, type Host } from '@mosaik/testing';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { Network, stream } from 'mosaik';
import { randomInt, uniqueId } from 'mosaik/primitives';
import { expect, it } from 'vitest';

const MINUTE_MS = 60_000;
/** `npm run sim` takes an hour, `npm test` a sample. */
const MINUTES = isLongSimulation ? 60 : 4;
/** How much memory may grow after the first quarter. */
const GROWTH_BYTES_MAX = 4 * 1024 * 1024;

const Ticks = stream<number>('ticks');
const TICKET = uniqueId('soak');

/** Bytes in use after a collection. */
function heapBytes(): number {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return process.memoryUsage().heapUsed;
}

it('a network with guests, renewed tickets, full disks and wrong clocks works after an hour as at the start, in the same memory', {
  tags: 'slow',
  timeout: 3_600_000,
}, async () => {
  const world = createWorld({ seed: 'soak', networkName: 'soak' });
  const disk = new LogDisk();
  const start = (host: Host, secretKey: string): Promise<Network> =>
    Network.create('soak', {
      transport: host.transport({ secretKey }),
      bootstrap: host.name === 'producer' ? [] : ['sim://producer'],
      discovery: { tombstoneMs: 30_000 },
    });

  await world.run(
    async () => {
      const [home, away, guestHost] = ['producer', 'consumer', 'guest'].map((name) => world.host(name)) as [
        Host,
        Host,
        Host,
      ];
      const residents = [await start(home, 'producer'), await start(away, 'consumer')] as const;
      const [producing, consuming] = residents;
      const retention = { maxAgeMs: MINUTE_MS };
      await producing.store.retain(Ticks, { storage: disk.mount(home.runtime), retention });
      const producer = producing.streams.producer(Ticks);
      const replay = consuming.store.replay(Ticks);
      let [sent, received, refused] = [0, 0, 0];
      void (async () => {
        for await (const _ of replay) received++;
      })();

      /** Ten seconds, in which a guest joins, and leaves with or without a goodbye. */
      const round = async (number: number): Promise<void> => {
        disk.isFull = number % 6 === 5;
        if (number % 6 === 2) away.setClock((randomInt(world.runtime, 3) - 1) * 60 * MINUTE_MS);
        const expiresAtMs = world.runtime.wallNow() + 15_000;
        for (const { discovery } of residents)
          discovery.addTicket({ class: TICKET, data: new Uint8Array(1_000), expiresAtMs });
        const guest = await start(guestHost, `guest ${number}`);
        for (let tick = 0; tick < 10; tick++) {
          await world.sleep(1_000);
          await producer.send(tick).then(
            () => sent++,
            () => refused++,
          );
        }
        if (number % 2 === 0) await guest.close();
        guestHost.crash();
        guestHost.restart();
      };

      const rounds = 6 * MINUTES;
      let settledBytes = 0;
      for (let number = 0; number < rounds; number++) {
        if (number === Math.floor(rounds / 4)) settledBytes = heapBytes();
        await round(number);
      }
      const grownBytes = heapBytes() - settledBytes;
      console.log(
        `${MINUTES} minutes: ${sent} sent, ${refused} refused, ${received} received; ${(grownBytes / 1e6).toFixed(1)} MB more`,
      );

      disk.isFull = false;
      for (const host of [home, away]) host.setClock(0);
      await world.sleep(20_000);
      await producer.send(-1);
      await world.until(() => received > sent, { withinMs: 1_000 }).catch(() => {});
      expect([received, replay.why().text]).toEqual([sent + 1, expect.anything()]);
      expect(refused).toBeGreaterThan(0);
      for (const { discovery } of residents) {
        expect(discovery.catalog.size).toBe(1);
        expect(discovery.me.tickets.length).toBeLessThanOrEqual(2);
        expect(discovery.stats.wrongClocks).toEqual([]);
      }
      expect(grownBytes).toBeLessThan(GROWTH_BYTES_MAX);
      await Promise.all(residents.map((node) => node.close()));
    },
    { maxVirtualMs: 2 * MINUTES * MINUTE_MS, maxEvents: 1e9 },
  );
  expect(world.errors).toEqual([]);
});
