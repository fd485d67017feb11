import { expect, it } from 'vitest';
import { list } from '../../src/index.ts';
import { inWorld, startNode } from '../support/cluster.ts';

const DELAYS = Array.from({ length: 16 }, (_, microtasks) => microtasks);

async function afterMicrotasks(count: number): Promise<void> {
  for (let passed = 0; passed < count; passed++) await undefined;
}

it('a write does not overtake an earlier one that has waited for the collection to exist', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { collections } = await startNode(world, 'node');
    for (const microtasks of DELAYS) {
      const steps = await collections.open(list<string>(`steps ${microtasks}`), { waitForState: false });
      const exists = steps.when().changed().wait();
      const first = steps.push('first');
      await exists;
      await afterMicrotasks(microtasks);
      await Promise.all([first, steps.push('second')]);
      expect([microtasks, ...steps]).toEqual([microtasks, 'first', 'second']);
    }
  }));

it('a write does not overtake an earlier one that has waited for a migration', () =>
  inWorld({ seed: 2 }, async (world) => {
    const [oldNode, newNode] = [await startNode(world, 'old'), await startNode(world, 'new')];
    for (const microtasks of DELAYS) {
      const name = `steps ${microtasks}`;
      const old = await oldNode.collections.open(list<string>(name));
      const steps = await newNode.collections.open(list<string>(name, { version: 2, migrate: String }));
      const first = steps.push('first');
      const second = (async () => {
        for await (const _ of steps.changes()) break;
        await afterMicrotasks(microtasks);
        await steps.push('second');
      })();
      await Promise.all([old.close(), first, second]);
      expect([microtasks, ...steps]).toEqual([microtasks, 'first', 'second']);
    }
  }));

it('at most maxPendingCommands writes wait for a migration, and they end when their handle is closed', () =>
  inWorld({ seed: 2 }, async (world) => {
    const [oldNode, newNode] = [await startNode(world, 'old'), await startNode(world, 'new')];
    await oldNode.collections.open(list<string>('steps'));
    const Steps = list<string>('steps', { version: 2, migrate: String });
    const open = () => newNode.collections.open(Steps, { consensus: { maxPendingCommands: 10 } });
    const [steps] = [await open(), await open()];
    const codes = Array.from({ length: 11 }, () => steps.push('step').catch(({ code }) => code));
    expect(await codes.pop()).toBe('ERR_GROUP_OVERLOADED');
    await steps.close();
    expect(await Promise.all(codes)).toEqual(codes.map(() => 'ERR_CLOSED'));
  }));
