import { createDiscovery } from '@mosaik/discovery';
import { bytesCodec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { createGroups, machine } from '../../src/index.ts';
import { inWorld } from '../support/world.ts';

it('applies a command as it was at the call, although its codec does not copy and the program reuses it', async () => {
  await inWorld({ seed: 1 }, async (world) => {
    const transport = world.host('member').transport();
    const discovery = await createDiscovery({ transport, bootstrap: [], isNewNetwork: true });
    const Echo = machine({
      signature: 'test.echo',
      initial: () => ({}),
      apply: (_state: object, command: Uint8Array) => command[0],
      codecs: { command: bytesCodec },
    });
    const group = await createGroups({ transport, discovery }).join({ key: 'k'.repeat(32), machine: Echo });
    const buffer = Buffer.alloc(1);
    const executed = await Promise.all([1, 2].map((n) => group.execute(buffer.fill(n))));
    expect(executed.map(({ result }) => result)).toEqual([1, 2]);
  });
});
