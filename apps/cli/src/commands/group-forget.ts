import { survey, topologyOf } from '@mosaik/dashboard';
import { forgetGroup } from 'mosaik/groups';
import { shortId, withTimeout } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { Failure } from '../failure.ts';
import { joinToInspect } from '../node/join.ts';

const WARNING =
  'Other former members may be stopped. If a majority returns with its logs, the data of the new group is discarded.';

/** Lets new members found a group again after all of its data is lost. `id` is the group's id or its first characters. */
export async function forget(context: Context, id: string): Promise<void> {
  const { settings, io, console } = context;
  await using network = await joinToInspect(context);
  const { discovery, runtime } = network;
  const peers = [...discovery.catalog];
  // The catalog lists only the first ids of a node in full.
  const reported = peers.every(({ listsAllOffers }) => listsAllOffers)
    ? []
    : topologyOf(await survey(network, io.interrupted)).groups;
  const known = new Set([...peers.flatMap(({ groups }) => groups), ...reported.map(({ group }) => group)]);
  const [group, ...others] = [...known].filter((each) => each.startsWith(id.toLowerCase()));
  if (group === undefined)
    throw new Failure(ExitCode.NotFound, `no node has joined a group ${id}`, {
      hint: 'start a new member first; mosaik groups lists all groups',
    });
  if (others.length > 0) throw new Failure(ExitCode.Usage, `the ids of several groups start with ${id}`);
  const limit = { what: 'forgetting the group', timeoutMs: settings.timeoutMs, signal: io.interrupted };
  const lost = await withTimeout(runtime, limit, (signal) => forgetGroup({ discovery, group, signal }));
  await console.show(
    { group, lost },
    () =>
      `group ${shortId(group)} can be founded again; former members known to be missing: ${lost.length}\n${WARNING}`,
  );
}
