import { SURVEYED_MAX, type Surveyed } from '@mosaik/dashboard';
import { shortId } from 'mosaik/primitives';
import { countText } from './format.ts';

/**
 * Returns a sentence for each node that has more than it reports, and one if the network is too large for a survey.
 *
 * @param peerCount Number of peers in the catalog.
 */
export function omittedTexts(
  nodes: readonly Pick<Surveyed, 'peer' | 'inspection'>[],
  peerCount: number,
): string[] {
  const isCut = nodes.length === SURVEYED_MAX && peerCount > SURVEYED_MAX;
  const cut = `only ${SURVEYED_MAX} of ${peerCount} peers were inspected, so these results are incomplete`;
  const partial = nodes.flatMap(({ peer, inspection }) =>
    inspection?.omitted === undefined
      ? []
      : `${shortId(peer.peer)} omits ${countText(inspection.omitted)} of its producers, consumers, groups and handlers, so these results are incomplete`,
  );
  return isCut ? [cut, ...partial] : partial;
}
