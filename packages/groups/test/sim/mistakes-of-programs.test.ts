import { memory, type Storage } from '@mosaik/raft-log';
import { keyValue, machine } from '@mosaik/state-machine';
import { expect, it } from 'vitest';
import { inWorld } from '../support/world.ts';
import { type Node, startCluster } from './cluster.ts';

it('executeMany refuses commands that are not an array', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [{ group }] = (await startCluster(world, 1)) as [Node];
    const commands = new Set([{ put: 'x', value: 1 }]);
    await expect(group.executeMany(commands as never)).rejects.toThrow('commands must be an array');
  }));

it('the groups of a node can be closed after a call with invalid options', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [{ groups, group }] = (await startCluster(world, 1)) as [Node];
    await expect(groups.close({ signal: new AbortController() as never })).rejects.toThrow('signal');
    await group.execute({ put: 'x', value: 1 });
    await groups.close();
  }));

it('a group whose log cannot be closed can be joined again', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [{ groups }] = (await startCluster(world, 1)) as [Node];
    const inner = memory();
    const storage: Storage = Object.assign(Object.create(inner), {
      async open(...args: Parameters<Storage['open']>) {
        const log = await inner.open(...args);
        return Object.assign(log, { close: () => Promise.reject(new Error('the disk has failed')) });
      },
    });
    const options = { key: 'other', machine: keyValue<number>() };
    const group = await groups.join({ ...options, storage });
    await expect(group.close()).rejects.toThrow('the disk has failed');
    await groups.join(options);
  }));

it('a group continues after the state machine of another group has tried to send it a command', () =>
  inWorld({ seed: 1 }, async (world) => {
    const [{ groups, group }] = (await startCluster(world, 1)) as [Node];
    await group.execute({ put: 'x', value: 0 });
    const wrong = machine({
      signature: 'wrong/1',
      initial: () => ({}),
      apply: (_state: object, _command: null) => void group.execute({ put: 'x', value: 1 }).catch(() => {}),
    });
    const sender = await groups.join({ key: 'wrong', machine: wrong, waitUntilCaughtUp: true });
    await Promise.allSettled([sender.execute(null), group.execute({ put: 'y', value: 2 })]);
    await group.execute({ put: 'x', value: 3 });
  }));
