import {
  type Address,
  InvalidArgumentError,
  type Network,
  type NetworkOptions,
  NotAdmittedError,
  type PeerId,
  PeerUnreachableError,
} from 'mosaik';
import { shortId, toError, withTimeout } from 'mosaik/primitives';
import { servePrometheus } from 'mosaik/prometheus';
import { WrongPeerError } from 'mosaik/transport';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { Failure, usage } from '../failure.ts';
import { finderOf } from './finders.ts';

/** Joins the network of the settings. Resolves before other nodes are known. */
export async function join(context: Context, options: NetworkOptions = {}): Promise<Network> {
  const { settings } = context;
  const { secrets, authorities, pass, requirePasses, revocations, isOpen } = settings;
  const { secretKey, listen, preset, find, bootstrap, tags } = settings;
  if (pass !== undefined && secretKey === undefined)
    throw usage('a membership pass is valid for one key only', 'give that key with --key FILE');
  const network = await create(context, {
    secrets,
    authorities,
    pass,
    requirePasses,
    transport: { revocations },
    open: isOpen,
    secretKey,
    listen,
    preset,
    find: await Promise.all(find.map(finderOf)),
    bootstrap,
    tags,
    ...options,
  });
  if (settings.metrics === undefined) return network;
  try {
    // Ends with the process, which it does not keep running.
    const { url } = await servePrometheus(network, { listen: settings.metrics });
    context.console.note(`serving metrics at ${url}/metrics`);
    return network;
  } catch (thrown) {
    await network.close();
    throw thrown;
  }
}

async function create({ settings, io }: Context, options: NetworkOptions): Promise<Network> {
  try {
    return await io.createNetwork(settings.network, options);
  } catch (thrown) {
    if (!(thrown instanceof InvalidArgumentError) || thrown.argument !== 'secrets') throw thrown;
    const [problem = ''] = thrown.message.split('. ');
    throw usage(problem, 'join with --invite FILE, or let anyone join with --open');
  }
}

/**
 * Joins the network to send or receive data. Other nodes may appear later.
 *
 * @throws {Failure} when no other node can appear, because no address is known and no fixed address to listen on is given.
 */
export async function joinToUse(context: Context): Promise<Network> {
  if (context.settings.listen === undefined) requireWay(context);
  return join(context);
}

/**
 * Joins the network to inspect it. Resolves when another node has answered and sent its catalog.
 *
 * @throws {Failure} when no address is known, or no node answers.
 */
export async function joinToInspect(context: Context): Promise<Network> {
  const { settings } = context;
  requireWay(context);
  const network = await join(context);
  try {
    await (settings.find.length === 0 ? reachAny(context, network) : untilPeer(context, network));
    return network;
  } catch (thrown) {
    await network.close();
    throw thrown;
  }
}

/** @throws {Failure} when the settings contain neither a bootstrap address nor a finder. */
export function requireWay({ settings }: Context): void {
  if (settings.bootstrap.length + settings.find.length > 0) return;
  throw usage(
    'no address of a node is known',
    'give the invite with --invite FILE, or an address with --bootstrap HOST:PORT; --find mdns looks on the local network',
  );
}

/** End of the problem that a node without a pass gets. */
export const PASS_MISSING = 'this node has no membership pass';
export const PASS_REMEDY =
  'give its key and pass with --key FILE and --pass FILE; mosaik authority issue creates a pass';

/** Result of connecting to an address. */
export interface Reached {
  readonly address: Address;
  readonly peer?: PeerId;
  readonly problem?: string;
}

/** Connects to an address and compares catalogs. Returns a failure instead of throwing it. */
export async function reach(context: Context, network: Network, address: Address): Promise<Reached> {
  const { settings, io } = context;
  const limit = { what: address, timeoutMs: settings.timeoutMs, signal: io.interrupted };
  try {
    const peer = await withTimeout(network.runtime, limit, (signal) =>
      network.discovery.dial(address, { signal }),
    );
    return { address, peer };
  } catch (thrown) {
    const problem = problemOf(toError(thrown), settings);
    // The other node refers to this one by its id.
    return { address, problem: problem.replaceAll(shortId(network.local.peerId), 'this node') };
  }
}

function problemOf(error: Error, { network, authorities }: Context['settings']): string {
  if (error instanceof NotAdmittedError) {
    const revoked = authorities.length === 0 ? '' : ', or the pass of this node is revoked';
    return (
      error.problem ??
      `a node answers, but it belongs to another network than "${network}", or has another secret${revoked}`
    );
  }
  if (error instanceof WrongPeerError) return 'another node answers at this address: its key has changed';
  if (error instanceof PeerUnreachableError) return `no node answers (${rootOf(error).message})`;
  return error.message;
}

function rootOf(error: Error): Error {
  let root = error;
  while (root.cause instanceof Error) root = root.cause;
  const [first] = root instanceof AggregateError ? (root.errors as unknown[]) : [];
  return first instanceof Error ? first : root;
}

async function reachAny(context: Context, network: Network): Promise<void> {
  const tries = context.settings.bootstrap.map(async (address) => {
    const reached = await reach(context, network, address);
    if (reached.problem !== undefined) throw new Error(`${address}: ${reached.problem}`);
  });
  try {
    await Promise.any(tries);
  } catch (thrown) {
    const problems = (thrown as AggregateError).errors.map((error: Error) => error.message);
    const isPassMissing = problems.some((problem) => problem.endsWith(PASS_MISSING));
    const hint = isPassMissing
      ? PASS_REMEDY
      : 'mosaik doctor shows the cause; mosaik bootstrap starts a node';
    throw new Failure(ExitCode.Failed, problems.join('\n       '), { hint });
  }
}

async function untilPeer({ settings, io }: Context, network: Network): Promise<void> {
  const limit = { what: 'looking for nodes', timeoutMs: settings.timeoutMs, signal: io.interrupted };
  await withTimeout(network.runtime, limit, (signal) =>
    network.discovery.watch().until(({ size }) => size > 0, { signal }),
  );
}
