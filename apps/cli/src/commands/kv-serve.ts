import { resolve } from 'node:path';
import { map, memory, type Network } from 'mosaik';
import { type GroupId, shortId } from 'mosaik/primitives';
import { sqlite } from 'mosaik/sqlite';
import type { Context } from '../context.ts';
import { usage } from '../failure.ts';
import { join } from '../node/join.ts';
import { interrupted } from '../waiting.ts';
import { type CollectionFlags, keyOf } from './collections.ts';

export interface KvServeOptions extends CollectionFlags {
  readonly map: string;
  /** File for the log. Default: the log is kept in memory. */
  readonly file?: string;
  readonly founders?: number;
  /** Whether this node gives up its vote when it stops. */
  readonly forGood?: boolean;
}

/** Keeps a map open, with a copy on this node. Runs until Ctrl-C. */
export async function kvServe(
  context: Context,
  { map: name, file, founders, forGood, ...keys }: KvServeOptions,
): Promise<void> {
  const { io, console, settings } = context;
  const key = keyOf(context, keys);
  if (settings.isOpen && key === undefined)
    throw usage(
      'with --open, kv serve needs a key: otherwise anyone could change the map',
      'create one with: mosaik keygen FILE, and pass it with --write-key FILE',
    );
  const storage = file === undefined ? memory() : sqlite(resolve(io.folder, file));
  await using network = await join(context);
  const options = { key, storage, consensus: { founders }, waitForState: false };
  await using opened = await network.collections.open(map(name), options);
  const { code, text, remedy } = opened.why();
  if (code === 'damaged') console.warn(`${text}: ${remedy}`);
  const { id, durability } = opened;
  const { peerId, addresses } = network.local;
  await console.show(
    { map: name, group: id, durability, peerId, addresses: addresses.value },
    () => `serving the map ${name} (${durability}) as ${shortId(peerId)}, at ${addresses.value.join(', ')}`,
  );
  const end = reportLeaders(context, network, id);
  await interrupted(io.interrupted);
  end();
  console.note('leaving');
  await opened.close({ forGood });
}

function reportLeaders({ console }: Context, { groups }: Network, id: GroupId): () => void {
  const group = groups.joined.get(id);
  let last: string | undefined;
  return (
    group?.log().subscribe(() => {
      const { leader, term } = group.stats;
      const text = leader === undefined ? 'no leader' : `leader ${shortId(leader)} in term ${term}`;
      if (text !== last) console.note(text);
      last = text;
    }) ?? (() => {})
  );
}
