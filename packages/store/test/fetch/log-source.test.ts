import { createScope, createWatch, systemRuntime, TurnBudget } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { LogSource } from '../../src/fetch/log-source.ts';
import { MIRRORED } from '../compliance/kit.ts';

it('a source asks a replica again if its backoff ends between two readings of the clock', async () => {
  let nowMs = 0;
  const runtime = { ...systemRuntime, now: () => nowMs++, random: () => 0.5 };
  const scope = createScope({ runtime, name: 'source', onError: () => {} });
  const { producer, log } = MIRRORED;
  const replicas = {
    all: [],
    changes: createWatch(0),
    offersOf: () => [{ peer: producer, offer: { producer, log, first: 0, next: 1, isOwn: true } }],
    producerStateOf: () => ({ kind: 'writes' }),
    rttMs: () => 1,
    reachOf: () => reach,
  };
  let attempts = 0;
  const open = (): Promise<never> => Promise.reject(new Error(`attempt ${++attempts} has failed`));
  const reach = { runtime, open, budget: new TurnBudget(runtime, 1) };
  new LogSource({
    scope,
    reach: reach as never,
    replicas: replicas as never,
    identity: MIRRORED,
    start: 0,
    isResumed: false,
    sink: {} as never,
    backoff: { baseMs: 4, maxMs: 4 },
    onMisbehaviour: () => {},
  }).start();
  await expect.poll(() => attempts).toBeGreaterThan(1);
  await scope.close();
});
