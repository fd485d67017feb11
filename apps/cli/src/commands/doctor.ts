import { type Surveyed, survey, tagsOf } from '@mosaik/dashboard';
import type { Network, PeerInfo } from 'mosaik';
import { safeText, shortId, withTimeout } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { checkClocks } from '../doctor/clocks.ts';
import { type Finding, note, ok, wrong } from '../doctor/finding.ts';
import { checkCalls, checkGroups, checkStream } from '../doctor/flow.ts';
import { checkIdentity } from '../doctor/identity.ts';
import {
  checkAccess,
  checkBootstrap,
  checkCatalog,
  checkFinders,
  checkPeer,
  checkReach,
  unreachable,
} from '../doctor/reachability.ts';
import { checkTickets, type TicketOptions, ticketRulesOf } from '../doctor/tickets.ts';
import { ExitCode } from '../exit-code.ts';
import { join, requireWay } from '../node/join.ts';
import { isOutputClosed } from '../output/console.ts';
import { omittedTexts } from '../output/omitted.ts';

export interface DoctorOptions extends TicketOptions {
  /** Peer id or its first characters. Default: all peers. */
  readonly peer?: string;
  readonly stream?: string;
  /** Tag that the peer is expected to have. */
  readonly withTag?: string;
}

/** Checks each layer from the bottom up: addresses, network, catalog, peer, tags, streams and groups. */
export async function doctor(context: Context, options: DoctorOptions): Promise<ExitCode> {
  const { console, io } = context;
  requireWay(context);
  const rules = await ticketRulesOf(context, options);
  await using network = await join(context);
  const findings: Finding[] = [checkAccess(network), ...(await checkBootstrap(context, network))];
  if (context.settings.bootstrap.length === 0) await waitForPeer(context, network);
  findings.push(...checkFinders(context, network), checkCatalog(network));
  const nodes =
    options.peer === undefined
      ? await survey(network, io.interrupted)
      : await lookAt(context, network, { ...options, peer: options.peer, findings });
  findings.push(...checkIdentity(network, nodes), ...checkClocks(nodes));
  if (options.peer === undefined) findings.push(...silent(nodes));
  if (options.withTag !== undefined) findings.push(...checkTag(options.withTag, nodes));
  if (options.stream !== undefined) {
    // A stream has problems at either end, so all nodes are inspected even if one peer was named.
    const all = options.peer === undefined ? nodes : await survey(network, io.interrupted);
    findings.push(...checkStream(options.stream, all));
  }
  for (const rule of rules) findings.push(...(await checkTickets(rule, network, nodes)));
  findings.push(
    ...omittedTexts(nodes, network.discovery.catalog.size).map((text) => note('inspection', text)),
  );
  // Many groups that work would hide the answer about a stream.
  const groups = checkGroups(nodes).filter(({ status }) => options.stream === undefined || status !== 'ok');
  // Last, because finding a relay takes a moment.
  findings.push(...groups, ...checkCalls(nodes), ...checkReach(network));
  const isWell = findings.every(({ status }) => status !== 'wrong');
  const text = (): string => findings.map((finding) => lineOf(context, finding)).join('\n');
  // The exit code also counts if the reader of the output has ended.
  await console.show({ isWell, findings }, text).catch((thrown) => {
    if (!isOutputClosed(io, thrown)) throw thrown;
  });
  return isWell ? ExitCode.Ok : ExitCode.Failed;
}

async function waitForPeer({ settings, io }: Context, network: Network): Promise<void> {
  const limits = { what: 'a peer', timeoutMs: settings.timeoutMs, signal: io.interrupted };
  await withTimeout(network.runtime, limits, (signal) =>
    network.discovery.watch().until(({ size }) => size > 0, { signal }),
  ).catch(() => {});
}

async function lookAt(
  context: Context,
  network: Network,
  { peer, findings }: { readonly peer: string; readonly findings: Finding[] },
): Promise<Surveyed[]> {
  const candidates = network.discovery.catalog.filter((known) => known.peer.startsWith(peer.toLowerCase()));
  const [found] = candidates;
  if (found === undefined || candidates.length > 1) {
    const what =
      found === undefined
        ? `no peer ${safeText(peer)} is known`
        : `${candidates.length} peers begin with ${peer}`;
    findings.push(wrong('peer', what, 'mosaik peers --json lists all peers, except those that have failed'));
    return [];
  }
  findings.push(ok('peer', describe(found)));
  const looked = await checkPeer(context, network, found);
  findings.push(...looked.findings);
  return [looked.surveyed];
}

function describe(peer: PeerInfo): string {
  const tags = tagsOf(peer).map(safeText);
  const streams = peer.streams.map((id) => safeText(peer.nameOf(id)));
  const parts = [
    `${shortId(peer.peer)} is known, at ${peer.addresses.map(safeText).join(', ') || 'no address'}`,
    tags.length === 0 ? 'without tags' : `tags ${tags.join(', ')}`,
    streams.length === 0 ? 'produces nothing' : `produces ${streams.join(', ')}`,
  ];
  return parts.join('; ');
}

function silent(nodes: readonly Surveyed[]): Finding[] {
  return nodes.flatMap(({ peer, problem, isUnreachable }) => {
    if (problem === undefined) return [];
    // A node without addresses only connects to others.
    if (isUnreachable && peer.addresses.length > 0) return [unreachable(peer, problem)];
    return [note('transport', `${shortId(peer.peer)} does not answer: ${problem}`)];
  });
}

function checkTag(tag: string, nodes: readonly Surveyed[]): Finding[] {
  const carriers = nodes.filter(({ peer }) => peer.hasTag(tag)).length;
  if (carriers > 0) return [ok('tags', `${carriers} of ${nodes.length} nodes have the tag ${tag}`)];
  return [wrong('tags', `none of the inspected nodes has the tag ${tag}`, `start a node with --tag ${tag}`)];
}

function lineOf({ console }: Context, { check, status, text, remedy }: Finding): string {
  const signs = { ok: console.style('green', 'ok   '), note: 'note ', wrong: console.style('red', 'WRONG') };
  return `${signs[status]} ${check.padEnd(10)} ${text}${remedy === undefined ? '' : `\n                 → ${remedy}`}`;
}
