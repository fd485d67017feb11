import type { PeerId } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { startChild } from '../support/child.ts';
import { namespacesRefused, Wires } from '../support/namespaces.ts';
import type { StackOptions } from '../support/stack.ts';
import { until } from '../support/wait.ts';

const refused = await namespacesRefused();
const PORT = 4747;

it.skipIf(refused !== undefined)(
  `a node whose machine gets another IP address announces it, and is connected again${refused ? ` (not here: ${refused})` : ''}`,
  { tags: 'slow' },
  async () => {
    await using wires = await Wires.create(2);
    const start = (host: number, bootstrap: readonly string[]) => {
      const options: StackOptions = {
        network: 'moves',
        secretKey: `host ${host}`,
        listen: [`0.0.0.0:${PORT}`],
        bootstrap,
        open: true,
      };
      return startChild('stack', options, wires.launcherOf(host));
    };
    await using moving = await start(0, []);
    await using other = await start(1, [`10.77.0.1:${PORT}`]);
    const { peerId } = await moving.call<{ peerId: PeerId }>('local');
    const placesOf = async (): Promise<string[]> =>
      (await other.call<string[]>('addressesOf', peerId)).map((address) => address.split('/')[2] ?? '');
    await until('it is known', 20_000, async () => (await placesOf()).includes('10.77.0.1'));

    await wires.move(0, '10.77.0.99');
    await until('the new address is known', 30_000, async () => (await placesOf()).includes('10.77.0.99'));
    expect(await placesOf()).not.toContain('10.77.0.1');
  },
);
