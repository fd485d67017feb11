import type { PeerId } from '@mosaik/primitives';
import { keyOf } from '../log/log-key.ts';
import type { LogOffer } from '../wire/messages.ts';
import type { SnapshotHead, ViewPosition } from '../wire/snapshots.ts';
import { coveredBy, lackedIn } from './snapshot.ts';

/** A smaller snapshot is downloaded even if it has only one further datum, because that takes hardly longer than listing the logs. */
const LARGE_BYTES = 256 * 1024;
/** Size of the part of a snapshot that takes as long to fetch and restore as a datum takes to apply, if `apply` needs 0.1 ms. */
const BYTES_PER_DATUM = 4 * 1024;
/** Maximum number of producers that are asked for their logs. */
const PRODUCERS_MAX = 32;

/**
 * Returns whether a view can get all further data of a snapshot from the logs of the producers, and at a lower cost than the snapshot.
 *
 * @param logsOf Returns the logs that a producer serves to this node.
 */
export async function hasShortLead(
  head: Pick<SnapshotHead, 'positions' | 'bytes'>,
  own: readonly ViewPosition[],
  logsOf: (producer: PeerId) => Promise<readonly LogOffer[]>,
): Promise<boolean> {
  const { positions, bytes } = head;
  if (bytes < LARGE_BYTES || coveredBy(own) === 0 || lackedIn(positions) < lackedIn(own)) return false;
  const known = new Map(own.map((position) => [keyOf(position), position.next]));
  const leads = positions
    .map((position) => ({ ...position, from: known.get(keyOf(position)) ?? 0 }))
    .filter(({ from, next }) => from < next);
  const producers = new Set(leads.map(({ producer }) => producer));
  const datums = leads.reduce((sum, { from, next }) => sum + next - from, 0);
  if (datums * BYTES_PER_DATUM > bytes || producers.size > PRODUCERS_MAX) return false;
  const offers = (await Promise.all(Array.from(producers, logsOf))).flat();
  const offered = new Map(offers.map((offer) => [keyOf(offer), offer]));
  let cost = datums * BYTES_PER_DATUM;
  for (const lead of leads) {
    const offer = offered.get(keyOf(lead));
    if (offer === undefined || offer.first > lead.from || offer.next < lead.next) return false;
    cost += (offer.bytes * (lead.next - lead.from)) / (offer.next - offer.first);
  }
  return cost <= bytes;
}
