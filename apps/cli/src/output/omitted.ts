import type { Surveyed } from '@mosaik/dashboard';
import { shortId } from 'mosaik/primitives';
import { countText } from './format.ts';

/** Returns a sentence for each node that has more than it reports. */
export function omittedTexts(nodes: readonly Pick<Surveyed, 'peer' | 'inspection'>[]): string[] {
  return nodes.flatMap(({ peer, inspection }) =>
    inspection?.omitted === undefined
      ? []
      : `${shortId(peer.peer)} omits ${countText(inspection.omitted)} of its producers, consumers, groups and handlers, so these results are incomplete`,
  );
}
