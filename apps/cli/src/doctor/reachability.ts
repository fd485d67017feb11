import { inspect, type Surveyed, surveyedOf } from '@mosaik/dashboard';
import type { Network, PeerInfo } from 'mosaik';
import { shortId, toError } from 'mosaik/primitives';
import { describeReachability, isAtRelay } from 'mosaik/transport';
import type { Context } from '../context.ts';
import { PASS_MISSING, PASS_REMEDY, reach } from '../node/join.ts';
import { plural } from '../output/format.ts';
import { type Finding, note, ok, wrong } from './finding.ts';

/** Maximum number of nodes behind relays that are named. */
const RELAYED_MAX = 10;

/** Checks whether each bootstrap address answers and belongs to this network. */
export async function checkBootstrap(context: Context, network: Network): Promise<Finding[]> {
  const { bootstrap, network: name } = context.settings;
  if (bootstrap.length === 0)
    return [note('bootstrap', 'no address is set, so only finders search for other nodes')];
  const tried = await Promise.all(bootstrap.map((address) => reach(context, network, address)));
  return tried.map(({ address, peer, problem }) =>
    problem === undefined
      ? ok('bootstrap', `${address} is ${peer?.slice(0, 10)}, of the network "${name}"`)
      : wrong('bootstrap', `${address}: ${problem}`, remedyFor(problem)),
  );
}

function remedyFor(problem: string): string {
  if (problem === PASS_MISSING) return PASS_REMEDY;
  if (problem.includes('membership pass')) return 'get a new pass: mosaik authority issue PEER --out FILE';
  if (problem.includes('belongs to another network'))
    return 'join with the invite to its network: --invite FILE';
  if (problem.includes('key has changed'))
    return 'use the address that it prints now; with --key FILE, the address stays the same';
  return 'check that it is running, listens on more than 127.0.0.1, and is not blocked by a firewall';
}

/** Reports which finders have found no node. */
export function checkFinders({ settings }: Context, { discovery }: Network): Finding[] {
  const { bootstrapProblems, finderProblems } = discovery.stats;
  return settings.find.map((finder) => {
    const name = finder.replace('dns:', 'dns ');
    const problem = finderProblems.get(name) ?? bootstrapProblems.get(name);
    return problem === undefined ? ok('find', `${name} works`) : note('find', `${name}: ${problem}`);
  });
}

/** Reports whether the network requires a secret. */
export function checkAccess(network: Network): Finding {
  return network.local.isOpen
    ? note('access', 'the network is open: anyone who reaches a port can join')
    : ok('access', 'only nodes that know the secret of the network can join');
}

/** Reports which nodes cannot be dialled, including this one. */
export function checkReach({ local, discovery }: Network): readonly Finding[] {
  const relayed = discovery.catalog.filter(({ addresses }) => addresses.some(isAtRelay));
  const names = relayed.slice(0, RELAYED_MAX).map(({ peer }) => shortId(peer));
  const others = relayed.length > RELAYED_MAX ? ` and ${relayed.length - RELAYED_MAX} more` : '';
  const texts = [
    describeReachability(local.reachability),
    relayed.length === 0
      ? undefined
      : `${plural(relayed.length, 'node')} behind a NAT or without a listener, reached through relays: ${names.join(', ')}${others}`,
  ];
  return texts.flatMap((text) => (text === undefined ? [] : [note('reach', text)]));
}

/** Reports how many peers are known. */
export function checkCatalog(network: Network): Finding {
  const { catalog, stats } = network.discovery;
  if (catalog.size === 0)
    return wrong(
      'catalog',
      'no other node is known',
      'check the bootstrap address above, and that all nodes use the same network name',
    );
  const suspects = stats.suspects.length === 0 ? '' : `, ${plural(stats.suspects.length, 'suspect')}`;
  return ok('catalog', `${plural(catalog.size, 'peer')} known, ${stats.connected} connected${suspects}`);
}

/** Checks whether a peer can be reached from this machine and answers. */
export async function checkPeer(
  { io }: Context,
  network: Network,
  peer: PeerInfo,
): Promise<{ readonly findings: Finding[]; readonly surveyed: Surveyed }> {
  const who = shortId(peer.peer);
  try {
    const surveyed = surveyedOf(network, peer, await inspect(network, peer.peer, io.interrupted));
    const rtt = network.transport.rtt(peer.peer);
    const round = rtt === undefined ? '' : `, round trip ${rtt.toFixed(1)} ms`;
    const findings = [ok('transport', `${who} answers${round}`)];
    return { findings, surveyed };
  } catch (thrown) {
    const problem = toError(thrown).message;
    const surveyed = { peer, inspection: undefined, clockAheadMs: 0, problem };
    return { findings: [unreachable(peer, problem)], surveyed };
  }
}

/** Reports a peer to which no connection can be opened. */
export function unreachable(peer: PeerInfo, problem: string): Finding {
  const who = shortId(peer.peer);
  if (peer.addresses.length === 0)
    return wrong(
      'transport',
      `${who} announces no address`,
      'start it with --listen and an address that other machines can reach',
    );
  if (peer.addresses.every((address) => address.includes('/127.0.0.1/') || address.includes('/::1/')))
    return wrong(
      'transport',
      `${who} announces only loopback addresses: ${problem}`,
      'start it with --listen and an address that other machines can reach',
    );
  return wrong('transport', `${who}: ${problem}`, 'check whether a firewall blocks the connection');
}
