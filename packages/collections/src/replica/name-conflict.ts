import type { Discovery } from '@mosaik/discovery';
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
  const own = new Set<string>([group, ...discovery.me.groups]);
  const others = [...discovery.catalog].flatMap(({ peer, groups, names }) =>
    groups.filter((id) => !own.has(id)).map((id) => ({ peer, label: names[id] ?? '' })),
  );
  const same = others.filter(({ label }) => label === labelOf({ name, kind }));
  if (same.length > 0)
    return {
      code: 'otherGroup',
      text: `${namesOf(same)} have a collection "${name}" with another key or other ticket rules`,
      remedy: 'open it with the same key and ticketRules on all nodes',
    };
  const alike = others.filter(({ label }) => label.slice(label.indexOf('/') + 1) === name);
  if (alike[0] === undefined) return undefined;
  const otherKind = alike[0].label.split('/', 1)[0];
  return {
    code: 'otherKind',
    text: `this node has opened "${name}" as a ${kind}, and ${namesOf(alike)} as a ${otherKind}: these are separate collections`,
    remedy: 'open it as the same kind on all nodes, or rename one of the two',
  };
}

function namesOf(peers: readonly { readonly peer: PeerId }[]): string {
  return [...new Set(peers.map(({ peer }) => shortId(peer)))].join(', ');
}
