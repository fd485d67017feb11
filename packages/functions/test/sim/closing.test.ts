import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { type CallError, fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const Work = fn<number, Uint8Array>('work');

it.each([
  { responseBytes: 10, callers: 200 },
  { responseBytes: 100_000, callers: 20 },
])(
  'a node that closes under load fails no call and runs none twice: %o',
  async ({ responseBytes, callers }) => {
    for (let seed = 1; seed <= (isLongSimulation ? 5 : 2); seed++) {
      await inWorld({ seed }, async (world) => {
        const { closing, other, client } = await startNodes(world, 'closing', 'other', 'client');
        const runs: number[] = [];
        const run = (request: number): Uint8Array => {
          runs.push(request);
          return new Uint8Array(responseBytes);
        };
        closing.functions.handler(Work, run);
        other.functions.handler(Work, run);
        const work = client.functions.caller(Work);
        await work.when().available().minimumOf(2);
        let next = 0;
        const loops = Array.from({ length: callers }, async () => {
          while (next < 10 * callers) await work(next++);
        });
        await world.until(() => runs.length > 3 * callers);
        await Promise.all([...loops, closing.functions.close().then(() => closing.transport.close())]);
        expect(runs.toSorted((a, b) => a - b)).toEqual(Array.from({ length: next }, (_, index) => index));
      });
    }
  },
);

it('a call whose response a closing node cannot send is not repeated', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { closing, other, client } = await startNodes(world, 'closing', 'other', 'client');
    const runs: string[] = [];
    closing.functions.handler(
      Work,
      () => {
        runs.push('closing');
        other.functions.handler(Work, () => new Uint8Array(runs.push('other')));
        void closing.functions.close().then(() => closing.transport.close());
        return new Uint8Array(8 * 1024 ** 2);
      },
      { closeTimeoutMs: 1 },
    );
    const work = client.functions.caller(Work);
    await work.when().available();
    world.faults.slow(closing.host, client.host, { bytesPerSecond: 200_000 });
    const error = await work(1).catch((thrown: CallError) => thrown);
    expect(error).toMatchObject({ code: 'ERR_CALL_LOST', outcome: 'unknown' });
    expect(runs).toEqual(['closing']);
  }));

it('a stream counts as running until its last response is sent, so that a closing node waits for it', () =>
  inWorld({ seed: 1, network: { bytesPerSecond: 2_000_000 } }, async (world) => {
    const Download = fn<number, Uint8Array, 'response'>('download', { stream: 'response' });
    const { closing, client } = await startNodes(world, 'closing', 'client');
    const started = Promise.withResolvers<void>();
    const handler = closing.functions.handler(Download, async function* (bytes) {
      started.resolve();
      yield new Uint8Array(bytes);
    });
    const responses = Array.fromAsync(client.functions.caller(Download)(7_000_000));
    await started.promise;
    await world.sleep(100);
    expect(handler.stats.running).toBe(1);
    await closing.functions.close();
    expect((await responses).map(({ length }) => length)).toEqual([7_000_000]);
  }));
