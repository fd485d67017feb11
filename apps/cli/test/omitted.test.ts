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
  expect(omittedTexts([producing({}), producing({ omitted: 44 })], 3)).toEqual([
    expect.stringContaining('omits 44 of its producers'),
  ]);
});

it('the output states that only a part of a large network was inspected', () => {
  const nodes = Array.from({ length: 256 }, () => producing({}));
  expect(omittedTexts(nodes, 256)).toEqual([]);
  expect(omittedTexts(nodes, 300)).toEqual([expect.stringContaining('only 256 of 300 peers')]);
});

it('doctor reports that a stream has no consumer only if all reports are complete', () => {
  expect(checkStream('log', [producing({})])).toMatchObject([
    { text: 'no node that answers consumes "log"' },
  ]);
  expect(checkStream('log', [producing({ omitted: 1 })])).toEqual([]);
});
