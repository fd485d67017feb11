import { createScope } from '@mosaik/primitives';
import { expect, it, vi } from 'vitest';
import { ForwardedPort } from '../../src/libp2p/platform/node/forwarded-port.ts';
import { manualRuntime } from '../kit/manual-runtime.ts';

it('renews a forwarded port every two minutes', async () => {
  const runtime = manualRuntime();
  const scope = createScope({ runtime, name: 'test', onError: () => {} });
  const forwarder = { name: 'UPnP', forward: vi.fn(async () => '192.0.2.7'), remove: async () => {} };
  new ForwardedPort({ scope, forwarder, port: 4747, onForwarded: () => {} });
  await runtime.advance(119_999);
  expect(forwarder.forward).toHaveBeenCalledTimes(1);
  await runtime.advance(1);
  expect(forwarder.forward).toHaveBeenCalledTimes(2);
  await scope.close();
});
