import type { Catalog, Discovery } from '@mosaik/discovery';
import { type GroupId, type PeerId, shortId } from '@mosaik/primitives';
import type { CollectionReason } from '../collection.ts';

interface Named {
  readonly name: string;
  readonly kind: string;
}

/** Name of a collection's group in the catalog. */
export function labelOf({ name, kind }: Named): string {
  return `${kind}/${name}`;
}

/** Finds peers that use the name for another collection, probably by mistake. */
export function nameConflict(
  { discovery, name, kind }: Named & { readonly discovery: Discovery },
  group: GroupId,
): CollectionReason | undefined {
  const alike = groupsNamed(discovery.catalog, name).filter(
    ({ id }) => id !== group && !discovery.me.groups.includes(id),
  );
  const same = alike.filter(({ label }) => label === labelOf({ name, kind }));
  if (same.length > 0)
    return {
      code: 'otherGroup',
      text: `${namesOf(same)} have a collection "${name}" with another key or other ticket rules`,
      remedy: 'open it with the same key and ticketRules on all nodes',
    };
  if (alike[0] === undefined) return undefined;
  const otherKind = alike[0].label.split('/', 1)[0];
  return {
    code: 'otherKind',
    text: `this node has opened "${name}" as a ${kind}, and ${namesOf(alike)} as a ${otherKind}: these are separate collections`,
    remedy: 'open it as the same kind on all nodes, or rename one of the two',
  };
}

interface ListedGroup {
  readonly peer: PeerId;
  readonly id: GroupId;
  readonly label: string;
}

/** The groups of a catalog by their names without the kind. Metrics and readiness probes examine all collections at once. */
const indexes = new WeakMap<Catalog, ReadonlyMap<string, readonly ListedGroup[]>>();

function groupsNamed(catalog: Catalog, name: string): readonly ListedGroup[] {
  let index = indexes.get(catalog);
  if (index === undefined) {
    const listed = [...catalog].flatMap(({ peer, groups, names }) =>
      groups.map((id) => ({ peer, id, label: names[id] ?? '' })),
    );
    index = Map.groupBy(listed, ({ label }) => label.slice(label.indexOf('/') + 1));
    indexes.set(catalog, index);
  }
  return index.get(name) ?? [];
}

function namesOf(peers: readonly { readonly peer: PeerId }[]): string {
  return [...new Set(peers.map(({ peer }) => shortId(peer)))].join(', ');
}
