import { expect, it } from 'vitest';
import { requireSupportedRuntime } from '../../src/libp2p/platform/node/runtime-support.ts';

it('a version of Node that is too old is refused with one sentence', () => {
  for (const node of ['26.0.0', '27.1.0']) requireSupportedRuntime({ node });
  for (const node of ['20.20.2', '24.24.0', '25.9.0'])
    expect(() => requireSupportedRuntime({ node })).toThrow(
      `mosaik needs Node 26 or newer, and this is Node ${node}`,
    );
});

it.each(['bun', 'deno'])('%s is refused only if it reports a version of Node before 24', (name) => {
  requireSupportedRuntime({ node: '24.3.0', [name]: '1.0.0' });
  expect(() => requireSupportedRuntime({ node: '22.6.0', [name]: '1.0.0' })).toThrow(
    `this version of ${name} is too old`,
  );
});
