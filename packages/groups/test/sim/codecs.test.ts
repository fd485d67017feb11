import { bytesCodec } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { machine } from '../../src/index.ts';
import { inWorld } from '../support/world.ts';
import { startNode } from './cluster.ts';

const unchecked = { ...bytesCodec, encode: (value: Uint8Array) => value };

it.for([
  ['bytesCodec', bytesCodec],
  ['a codec that returns its input', unchecked],
] as const)('a group with %s fails only the commands and results that are not bytes', ([, codec]) =>
  inWorld({ seed: 1 }, async (world) => {
    const Echo = machine({
      signature: 'echo',
      codecs: { command: codec, result: codec },
      initial: () => ({}),
      apply: (_, command: Uint8Array): Uint8Array => (command.length === 0 ? ('text' as never) : command),
    });
    const { groups } = await startNode(world, 'node');
    const group = await groups.join({ key: 'echo', machine: Echo });
    const commands = [Uint8Array.of(1), 'text' as never, new Uint8Array(0), Uint8Array.of(2)];
    expect(await Promise.allSettled(commands.map((command) => group.execute(command)))).toMatchObject([
      { value: { result: Uint8Array.of(1) } },
      { reason: { code: 'ERR_COMMAND_INVALID', cause: { code: 'ERR_ENCODE' } } },
      { reason: { code: 'ERR_COMMAND_FAILED', cause: { code: 'ERR_ENCODE' } } },
      { value: { result: Uint8Array.of(2) } },
    ]);
  }),
);
