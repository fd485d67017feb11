import { createScope, createWatch, type PeerId, uniqueId } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { LinkEndedError } from '../../src/errors.ts';
import type { LinkEnd } from '../../src/link/close-reason.ts';
import { Reservations } from '../../src/relay/reservations.ts';
import { manualRuntime, settle } from '../kit/manual-runtime.ts';

const peer: PeerId = uniqueId('relay');

it.each<{ end: LinkEnd; pauseMs: number }>([
  { end: { kind: 'closed', by: 'remote', code: 403, reason: 'no relay' }, pauseMs: 60_000 },
  { end: { kind: 'silent', reason: 'nothing arrives' }, pauseMs: 2_000 },
])(
  'a node asks a relay again $pauseMs ms after its request has ended as $end.kind',
  async ({ end, pauseMs }) => {
    const runtime = manualRuntime();
    const askedAtMs: number[] = [];
    const transport = {
      connections: createWatch(new Map([[peer, { peer, direction: 'outbound' }]])),
      open(): Promise<never> {
        askedAtMs.push(runtime.now());
        return Promise.reject(new LinkEndedError(end));
      },
    };
    await using scope = createScope({ runtime, name: 'test', onError: () => {} });
    new Reservations({ scope, transport, onChange() {} } as unknown as ConstructorParameters<
      typeof Reservations
    >[0]);
    await settle();
    await runtime.advance(pauseMs);
    expect(askedAtMs).toEqual([0, pauseMs]);
  },
);
