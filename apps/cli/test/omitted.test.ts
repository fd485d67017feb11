import type { Surveyed } from '@mosaik/dashboard';
import type { PeerInfo } from 'mosaik';
import { uniqueId } from 'mosaik/primitives';
import { expect, it } from 'vitest';
import { checkStream } from '../src/doctor/flow.ts';
import { omittedTexts } from '../src/output/omitted.ts';

function producing(more: { readonly omitted?: number }): Surveyed {
  const peer = { peer: uniqueId('node'), produces: () => true } as unknown as PeerInfo;
  const lists = { producers: [], consumers: [], groups: [] };
  const inspection = { uptimeMs: 0, wallMs: 0, reason: 'ok', why: '', ...lists, ...more };
  return { peer, inspection, clockAheadMs: 0, problem: undefined };
}

it('the output names the nodes whose reports are incomplete', () => {
  expect(omittedTexts([producing({}), producing({ omitted: 44 })])).toEqual([
    expect.stringContaining('omits 44 of its producers'),
  ]);
});

it('doctor reports that a stream has no consumer only if all reports are complete', () => {
  expect(checkStream('log', [producing({})])).toMatchObject([
    { text: 'no node that answers consumes "log"' },
  ]);
  expect(checkStream('log', [producing({ omitted: 1 })])).toEqual([]);
});
