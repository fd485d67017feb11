import { createScope, createWatch, type PeerId } from '@mosaik/primitives';
import { expect, it, vi } from 'vitest';
import { HolePuncher } from '../../src/libp2p/platform/browser/hole-punching.ts';
import { DirectAttempts } from '../../src/libp2p/relay/direct-attempts.ts';
import { manualRuntime, settle } from '../kit/manual-runtime.ts';

const peer = 'a'.repeat(64) as PeerId;

it('the links of a tab do not wait for hole punching that a process has requested', async () => {
  const attempts = new DirectAttempts({
    scope: createScope({ runtime: manualRuntime(), name: 'test', onError: () => {} }),
    members: { connections: createWatch(new Map()) as never },
    timeoutMs: 10_000,
  });
  attempts.start(peer, () => new HolePuncher().connect());
  const onEnded = vi.fn();
  void attempts.ended(peer, {}).then(onEnded);
  await settle();
  expect(onEnded).toHaveBeenCalled();
  expect(attempts.obstacleTo(peer)).toBeUndefined();
});
