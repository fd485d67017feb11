import { stream } from '@mosaik/streams';
import type { World } from '@mosaik/testing';
import { eachSeed } from '@mosaik/testing/seeds';
import { expect, it, vi } from 'vitest';
import { memory, type View } from '../../src/index.ts';
import { GapReporter } from '../../src/view/gap-reporter.ts';
import { inWorld, range, startNodes } from '../support/cluster.ts';
import { gapsOf } from '../support/view-gaps.ts';

const Numbers = stream<number>('numbers');
const validate = (value: unknown) =>
  (value as number) % 97 === 0 ? { issues: [{ message: 'unknown' }] } : { value: value as number };
/** The same stream with a schema that rejects a few datums. */
const Outdated = stream('numbers', { schema: { '~standard': { version: 1, vendor: 'test', validate } } });

/** The applied offsets of each log. */
type Offsets = Record<string, number[]>;

function addOffset(state: Offsets, _: unknown, { log, offset }: { log: string; offset: number }): Offsets {
  state[log] ??= [];
  state[log].push(offset);
  return state;
}

function lackedBy({ cursor, state }: View<Offsets>): string[] {
  return cursor.positions.flatMap(({ log, next }) => {
    const applied = new Set(state[log]);
    return range(0, next).flatMap((offset) => (applied.has(offset) ? [] : `${log}/${offset}`));
  });
}

/** Isolates views at random for longer than the retention. Returns the number of datums that they lack without having reported it. */
async function unreportedIn(world: World): Promise<number> {
  const { p, q, a, b, c, old } = await startNodes(world, 'p', 'q', 'a', 'b', 'c', 'old');
  const below = (limit: number): number => Math.floor(p.host.runtime.random() * limit);
  for (const { store } of [p, q])
    await store.retain(Numbers, { storage: memory(), retention: { maxItems: 50 } });
  const producers = [p, q].map(({ streams }) => streams.producer(Numbers));
  const nodes = [a, b, c, old];
  const views = nodes.map((node) => {
    const options = { name: 'offsets', version: 1, initial: (): Offsets => ({}), apply: addOffset };
    const view = node.store.view(node === old ? Outdated : Numbers, options);
    return { view, gaps: gapsOf(view) };
  });
  let unreported = 0;
  for (let round = 0, sent = 0; round < 5; round++) {
    world.faults.clear();
    for (const { host } of nodes) if (below(5) < 3) world.faults.isolate(host);
    await world.sleep(15_000);
    for (let bursts = 2 + below(10); bursts > 0; bursts--, sent += 25)
      await Promise.all([...producers.map((one) => one.sendMany(range(sent, sent + 25))), world.sleep(200)]);
    for (const { view, gaps } of views) {
      const reported = gaps.flatMap(({ log, from, to = from }) =>
        range(from, to).map((at) => `${log}/${at}`),
      );
      const lacked = lackedBy(view);
      unreported += new Set(lacked).difference(new Set(reported)).size;
      expect(view.stats).toMatchObject({ missing: lacked.length, gaps: gaps.length, divergences: 0 });
    }
  }
  return unreported;
}

it('views report each datum that they lack, although they take the snapshots of each other', () =>
  eachSeed({ count: 4, long: 200 }, async (seed) => {
    await inWorld({ seed }, async (world) => expect(await unreportedIn(world)).toBe(0));
  }));

it('the simulation detects a view that does not report the gaps of a snapshot', async () => {
  using _ = vi.spyOn(GapReporter.prototype, 'restored').mockImplementation(function (this: GapReporter) {});
  let unreported = 0;
  // Only a third of the seeds restore a snapshot with new gaps, and which ones depends on the timing of discovery.
  for (let seed = 1; seed <= 25 && unreported === 0; seed++)
    await inWorld({ seed }, async (world) => {
      unreported = await unreportedIn(world);
    });
  expect(unreported).toBeGreaterThan(0);
});
