import { setLogSink } from '@mosaik/primitives';
import { stream } from '@mosaik/streams';
import type { World, WorldOptions } from '@mosaik/testing';
import { describe, expect, it } from 'vitest';
import { memory, type Retention } from '../../src/index.ts';
import { inWorld, type Node, range, startNodes } from '../support/cluster.ts';

const Texts = stream<string>('texts');
const validate = (value: unknown) =>
  value === 'new' ? { issues: [{ message: 'new' }] } : { value: value as string };
const OldTexts = stream<string>('texts', {
  schema: { '~standard': { version: 1, vendor: 'test', validate } },
});
/** A state of 5 MB that counts the datums. */
const COUNT = {
  name: 'count',
  version: 1,
  initial: () => ({ count: 0, padding: 'x'.repeat(5_000_000) }),
  apply: (state: { count: number; padding: string }) => ({ ...state, count: state.count + 1 }),
};

interface Absence {
  readonly retention?: Retention;
  /** The stream as the restarted view defines it. */
  readonly definition?: typeof Texts;
  /** Runs while the view is closed. */
  readonly meanwhile: (nodes: Record<'writer' | 'guest', Node>) => Promise<unknown>;
  readonly afterwards?: (nodes: Record<'writer' | 'guest', Node>) => Promise<unknown>;
}

/** Restarts a view that has stored one datum, while another node has a newer snapshot. Returns its count, and the datums that it has applied. */
async function restartView(world: World, absence: Absence) {
  const { retention = {}, definition = Texts, meanwhile, afterwards } = absence;
  const nodes = await startNodes(world, 'writer', 'guest', 'holder', 'restarted');
  await nodes.writer.store.retain(Texts, { storage: memory(), retention });
  await nodes.writer.streams.producer(Texts).send('first');
  const stored = { ...COUNT, storage: memory() };
  const [before, held] = [nodes.restarted.store.view(Texts, stored), nodes.holder.store.view(Texts, COUNT)];
  await Promise.all([before, held].map((view) => view.when().caughtUp()));
  await before.close();
  await meanwhile(nodes);
  await world.sleep(3_000);
  await held.snapshot();
  await afterwards?.(nodes);
  const view = nodes.restarted.store.view(definition, stored);
  await view.when().caughtUp();
  return { count: view.state.count, applied: view.stats.applied };
}

async function send({ streams }: Node, count: number, text = 'x'): Promise<void> {
  const producer = streams.producer(Texts);
  for (const _ of range(0, count)) await producer.send(text);
}

describe('a large view that restarts behind the snapshot of another node', () => {
  it('replays a few datums instead of downloading the snapshot', () =>
    inWorld({ seed: 1 }, async (world) => {
      const result = await restartView(world, { meanwhile: ({ writer }) => send(writer, 20) });
      expect(result).toEqual({ count: 21, applied: 20 });
    }));

  it('downloads the snapshot instead of many datums', () =>
    inWorld({ seed: 1 }, async (world) => {
      const meanwhile: Absence['meanwhile'] = ({ writer }) =>
        writer.streams.producer(Texts).sendMany(range(0, 6_000).map(String));
      expect(await restartView(world, { meanwhile })).toEqual({ count: 6_001, applied: 0 });
    }));

  it('downloads the snapshot soon if the connection to the producer is slow', () => {
    const network: WorldOptions['network'] = (from, to) =>
      from.name === 'writer' && to.name === 'restarted' ? { bytesPerSecond: 100_000 } : {};
    return inWorld({ seed: 1, network }, async (world) => {
      const result = await restartView(world, {
        meanwhile: ({ writer }) => send(writer, 20, 'x'.repeat(100_000)),
      });
      expect(result).toEqual({ count: 21, applied: 0 });
    });
  });

  it('downloads the snapshot if it cannot read a datum that the other node has applied', () =>
    inWorld({ seed: 1 }, async (world) => {
      using _ = { [Symbol.dispose]: setLogSink(() => {}) };
      const meanwhile: Absence['meanwhile'] = ({ writer }) =>
        writer.streams.producer(Texts).sendMany(['old', 'new', 'old']);
      expect(await restartView(world, { meanwhile, definition: OldTexts })).toEqual({ count: 4, applied: 0 });
    }));

  it('downloads the snapshot if the log no longer has the datums', () =>
    inWorld({ seed: 1 }, async (world) => {
      const result = await restartView(world, {
        retention: { maxAgeMs: 1_000 },
        meanwhile: ({ writer }) => send(writer, 20),
      });
      expect(result).toEqual({ count: 21, applied: 0 });
    }));

  it.each(['has left', 'has just lost power'])('downloads the snapshot if a producer %s', async (end) => {
    await inWorld({ seed: 1 }, async (world) => {
      const result = await restartView(world, {
        meanwhile: async ({ guest }) => {
          await guest.store.retain(Texts, { storage: memory() });
          await send(guest, 5);
        },
        afterwards: async ({ guest }) => {
          guest.host.crash({ mode: 'powerLoss' });
          if (end === 'has left') await world.sleep(10_000);
        },
      });
      expect(result).toEqual({ count: 6, applied: 0 });
    });
  });
});
