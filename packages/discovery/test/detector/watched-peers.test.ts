import { type PeerId, systemRuntime } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { WatchedPeers } from '../../src/detector/watched-peers.ts';

const [hub, ...others] = ['hub', 'a', 'b', 'c'] as PeerId[] as [PeerId, ...PeerId[]];

/** Exchanges two probes with a neighbour that watches `theirs` peers. Returns the watched neighbours. */
function watchedAfterProbes(neighbours: readonly PeerId[], theirs: number): readonly PeerId[] {
  const watched = new WatchedPeers(systemRuntime);
  watched.add(hub);
  for (let probe = 0; probe < 2; probe++) {
    watched.among(neighbours);
    watched.agree(hub, watched.countWith(hub), theirs);
  }
  return watched.among(neighbours);
}

describe('a node that watches a neighbour', () => {
  it('replaces it if that neighbour watches many others', () => {
    expect(watchedAfterProbes([hub, ...others], 50)).toEqual(others);
  });

  it('keeps it if that neighbour watches few others', () => {
    expect(watchedAfterProbes([hub, ...others], 4)).toContain(hub);
  });

  it('keeps it if there is no replacement', () => {
    const neighbours = [hub, ...others.slice(1)];
    expect(watchedAfterProbes(neighbours, 50)).toEqual(neighbours);
  });
});
