import { tagsOf } from '@mosaik/dashboard';
import type { Network, PeerInfo } from 'mosaik';
import type { DiscoveryEvent } from 'mosaik/discovery';
import { type Lagged, safeText, shortId } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { joinToInspect } from '../node/join.ts';
import { plural } from '../output/format.ts';
import { table } from '../output/table.ts';
import { unlessAborted } from '../waiting.ts';

export interface PeersOptions {
  readonly watch?: boolean;
  /** Only peers with this tag. (`--tag` sets the tags of this node.) */
  readonly withTag?: string;
  /** Only peers whose membership pass certifies this role. */
  readonly withRole?: string;
}

/** Prints all peers. With `watch`, also prints changes until Ctrl-C. */
export async function peers(
  context: Context,
  { watch = false, withTag, withRole }: PeersOptions,
): Promise<void> {
  const { console, io } = context;
  await using network = await joinToInspect(context);
  const wanted = (peer: PeerInfo): boolean =>
    (withTag === undefined || peer.hasTag(withTag)) && (withRole === undefined || peer.hasRole(withRole));
  const events = network.discovery.events().subscribe({ signal: io.interrupted });
  const found = network.discovery.catalog.filter(wanted);
  await console.show(found.map(peerJson), () => peersText(found));
  if (!found.every(({ listsAllOffers }) => listsAllOffers))
    console.note(
      'some nodes have more streams and groups than are shown: see mosaik streams and mosaik groups',
    );
  if (watch) await unlessAborted(io.interrupted, follow(context, network, { events, wanted }));
}

/** Converts a peer to JSON, with names in addition to ids where they are known. */
function peerJson(peer: PeerInfo): object {
  return {
    peer: peer.peer,
    tags: tagsOf(peer),
    roles: peer.pass?.roles ?? [],
    addresses: peer.addresses,
    streams: peer.streams.map((id) => ({ id, name: peer.nameOf(id) })),
    groups: peer.groups.map((id) => ({ id, name: peer.nameOf(id) })),
    rttMs: peer.rttMs ?? null,
  };
}

function peersText(found: readonly PeerInfo[]): string {
  if (found.length === 0) return 'no other node is known';
  const rows = found.map((peer) => [
    shortId(peer.peer),
    names(tagsOf(peer)),
    names(peer.pass?.roles ?? []),
    names(peer.streams.map((id) => peer.nameOf(id))),
    names(peer.groups.map((id) => peer.nameOf(id))),
    peer.rttMs === undefined ? '-' : `${peer.rttMs.toFixed(1)} ms`,
    safeText(peer.addresses[0] ?? '-').replace(/\/p2p\/.*$/, ''),
  ]);
  return `${table(['PEER', 'TAGS', 'ROLES', 'PRODUCES', 'GROUPS', 'RTT', 'ADDRESS'], rows)}\n${plural(found.length, 'peer')}`;
}

function names(texts: readonly string[]): string {
  return texts.length === 0 ? '-' : texts.map(safeText).join(', ');
}

interface Following {
  readonly events: AsyncIterable<DiscoveryEvent | Lagged>;
  readonly wanted: (peer: PeerInfo) => boolean;
}

async function follow({ console }: Context, network: Network, { events, wanted }: Following): Promise<void> {
  for await (const event of events) {
    if (event.type === 'lagged' || event.type === 'identityConflict') {
      console.warn(
        event.type === 'lagged' ? `${event.missed} changes were missed` : 'another process uses the same key',
      );
      continue;
    }
    if (!wanted(event.peer)) continue;
    const at = new Date(network.runtime.wallNow()).toISOString();
    const reason = event.type === 'departed' ? { reason: event.reason } : {};
    await console.show({ at, event: event.type, ...reason, ...peerJson(event.peer) }, () =>
      eventText(at, event),
    );
  }
}

function eventText(at: string, event: Exclude<DiscoveryEvent, { type: 'identityConflict' }>): string {
  const { peer } = event;
  const signs = { discovered: '+', updated: '~', departed: '-' } as const;
  const what =
    event.type === 'departed'
      ? event.reason
      : names([...tagsOf(peer), ...peer.streams.map((id) => peer.nameOf(id))]);
  return `${at.slice(11, 19)} ${signs[event.type]} ${shortId(peer.peer)} ${what}`;
}
