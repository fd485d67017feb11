import { createDiscovery, type Discovery, type Finder, mdns as findByMulticast } from '@mosaik/discovery';
import { createFunctions } from '@mosaik/functions';
import {
  AbortedError,
  ClosedError,
  checkedPredicate,
  createLog,
  InvalidArgumentError,
  networkId,
  requireWaitOptions,
  systemRuntime,
  toError,
  type WaitOptions,
} from '@mosaik/primitives';
import { createStore } from '@mosaik/store';
import { createStreams } from '@mosaik/streams';
import type { Transport } from '@mosaik/transport';
import type { StateFile } from '@mosaik/transport/libp2p';
import { rendezvousIds } from '@mosaik/transport/link';
import { type Access, accessOf, listenAddresses } from './access.ts';
import { requireNetworkOptions, requireNoAccessOptions } from './check-options.ts';
import { ignoreClosedErrors } from './closed-errors.ts';
import { createReplication, replicationModule } from './deferred-replication.ts';
import { serveInspection } from './inspection/serve.ts';
import { Joining, untilJoined } from './joining.ts';
import type { Network, NetworkOptions } from './network.ts';
import { observeNode } from './node-metrics.ts';
import { type PresetTimes, presets, withPreset } from './presets.ts';
import { handleSignals } from './signals.ts';
import { explainNode } from './why.ts';

/** Functions that close the parts of a node, the newest first. */
type Closers = ((options: WaitOptions) => Promise<void>)[];

const log = createLog('network');

/**
 * Starts a node and joins a network. Resolves when the node listens; it discovers other nodes in the background, unless `joinTimeoutMs` is set.
 *
 * @param nameOrInvite an invite, which `mosaik bootstrap` writes to a file, or the name of a network. A network that is joined by name has no
 *   secret, unless the option `secrets` is given.
 * @throws {InvalidArgumentError} when an option is out of range or does not exist, an address is malformed, the invite is damaged, or a network without a secret
 *   would reach other machines.
 * @throws {NotJoinedError} when no other node is found within `joinTimeoutMs`.
 */
export async function createNetwork(nameOrInvite: string, given: NetworkOptions = {}): Promise<Network> {
  requireNetworkOptions(given);
  const closers: Closers = [];
  const options = withSignals(withOwnSecrets(given), closers);
  try {
    const access = accessOf(nameOrInvite, options);
    const times = presetOf(options);
    requireGoing(options.signal);
    // Invalid options for groups have to fail here, and not when the first group is joined.
    if (options.groups !== undefined && replicationModule.loaded === undefined)
      await replicationModule.load();
    const transport = await openTransport(access, options, times, closers);
    requireGoing(options.signal);
    const discovery = await openDiscovery(transport, { ...options, bootstrap: access.bootstrap }, times);
    closers.unshift(() => discovery.close());
    requireGoing(options.signal);
    const node = assemble({ name: access.name, options, times, transport, discovery, closers });
    const { joinTimeoutMs, signal } = options;
    if (joinTimeoutMs !== undefined) await untilJoined(node, { timeoutMs: joinTimeoutMs, signal });
    return node;
  } catch (error) {
    await closeAll(closers, {}).catch(() => {});
    throw error;
  }
}

function assemble(parts: {
  readonly name: string;
  readonly options: NetworkOptions;
  readonly times: PresetTimes;
  readonly transport: Transport;
  readonly discovery: Discovery;
  readonly closers: Closers;
}): Network {
  const { name, options, times, transport, discovery, closers } = parts;
  const closed = new AbortController();
  const streams = createStreams({ transport, discovery, closing: closed.signal });
  const store = createStore({ transport, discovery, streams });
  // Streams close before the store, which retains what they still deliver.
  closers.unshift(
    () => streams.close(),
    () => store.close(),
  );
  const groupOptions = { ...withPreset(times.groups, options.groups), transport, discovery };
  const { groups, collections, queues, gauges: groupGauges } = createReplication(groupOptions);
  closers.unshift(async () => groupGauges[Symbol.dispose]());
  // Collections can be opened until the groups close.
  closers.unshift(() => collections.close({ signal: AbortSignal.abort() }));
  closers.unshift((waiting) => groups.close(waiting));
  closers.unshift((waiting) => collections.close(waiting));
  const functions = createFunctions({ transport, discovery });
  // These close first, because their running calls and jobs may use all other parts.
  closers.unshift(
    () => queues.close(),
    () => functions.close(),
    // The program may have started further workers meanwhile.
    () => queues.close(),
  );
  const { runtime } = transport;
  const inspected = { transport, startedAtMs: runtime.now(), discovery, streams, groups, functions };
  const gauges = observeNode({ ...inspected, store });
  closers.unshift(async () => gauges[Symbol.dispose]());
  const inspectIf = checkedPredicate('inspectIf', options.inspectIf);
  const inspection = serveInspection(
    transport,
    inspected,
    inspectIf && ((id) => inspectIf(discovery.catalog.get(id))),
  );
  closers.unshift(async () => inspection[Symbol.dispose]());
  const joining = new Joining(runtime, discovery);
  closers.unshift(async () => joining[Symbol.dispose]());
  return {
    name,
    id: transport.local.network,
    local: transport.local,
    transport,
    discovery,
    streams,
    groups,
    collections,
    functions,
    queues,
    store,
    runtime,
    metrics: transport.metrics,
    why: () => explainNode(transport, discovery),
    when: () => ({ joined: () => joining.joined }),
    ...closable(closers, { runtime, groups, closed }, options.signal),
  };
}

/** The secrets are read after an `await`. A caller that erases its bytes meanwhile would get a node whose key consists of zeros. */
function withOwnSecrets(options: NetworkOptions): NetworkOptions {
  const copy = <T>(value: T): T => (value instanceof Uint8Array ? (new Uint8Array(value) as T) : value);
  const { secretKey, secrets } = options;
  return {
    ...options,
    ...(secretKey !== undefined && { secretKey: copy(secretKey) }),
    ...(secrets !== undefined && { secrets: Array.isArray(secrets) ? secrets.map(copy) : copy(secrets) }),
  };
}

/** Returns the members that close a node. `signal` closes it, too. */
function closable(
  closers: Closers,
  { runtime, groups, closed }: Pick<Network, 'runtime' | 'groups'> & { readonly closed: AbortController },
  signal: AbortSignal | undefined,
): Pick<Network, 'close' | 'closed' | typeof Symbol.asyncDispose> {
  let closing: Promise<void> | undefined;
  const close = async (waiting: WaitOptions = {}): Promise<void> => {
    requireWaitOptions(waiting);
    signal?.removeEventListener('abort', onAbort);
    // An earlier call has to observe this signal, too. Until it fires, running jobs and calls still need the groups.
    const hurry = (): void => void groups.close(waiting).catch(() => {});
    const later = closing === undefined ? undefined : waiting.signal;
    if (later?.aborted === true) hurry();
    later?.addEventListener('abort', hurry, { once: true });
    closing ??= closeAll(closers, waiting);
    ignoreClosedErrors(runtime, closing);
    closed.abort(new ClosedError('the node is closed'));
    await closing.finally(() => later?.removeEventListener('abort', hurry));
  };
  const onAbort = (): void =>
    void close().catch((error: Error) => log.alert('closing failed: %s', error.message));
  signal?.addEventListener('abort', onAbort, { once: true });
  return { close, closed: closed.signal, [Symbol.asyncDispose]: () => close() };
}

/** Combines the signal of the caller with the signals of the process. Their handler is removed last, after all parts have closed. */
function withSignals(options: NetworkOptions, closers: Closers): NetworkOptions {
  if (!options.handleSignals) return options;
  const handler = handleSignals();
  closers.push(async () => handler[Symbol.dispose]());
  return {
    ...options,
    signal: AbortSignal.any([handler.signal, ...(options.signal ? [options.signal] : [])]),
  };
}

async function openTransport(
  access: Access,
  { transport: given, listen, open, secretKey, pass, ...options }: NetworkOptions,
  times: PresetTimes,
  closers: Closers,
): Promise<Transport> {
  const { name, secrets, authorities } = access;
  if (given !== undefined && isTransport(given)) {
    if (given.local.network !== networkId(name))
      throw new InvalidArgumentError(
        'transport',
        `must belong to the network "${name}"`,
        'one of another network',
        {
          remedy: 'Create the transport with the name of this network',
        },
      );
    const { network, rendezvous } = given.local;
    const hasSecrets =
      secrets.length === 0 || rendezvousIds(network, secrets).every((id) => rendezvous.includes(id));
    if (hasSecrets && authorities.every((key) => given.membership.authorities.includes(key))) return given;
    throw new InvalidArgumentError(
      'transport',
      'must be created with the secrets and authorities of the network',
      'one without them',
    );
  }
  // Imported on demand: with another transport, this module also runs on platforms without sockets.
  const { createLibp2pTransport, LOOPBACK, parseAddress, parseListenAddress } = await import(
    '@mosaik/transport/libp2p'
  );
  requireNoAccessOptions(given ?? {});
  const transportOptions = { ...given, listen: given?.listen ?? listen };
  const reach = {
    ...transportOptions,
    listen: transportOptions.listen?.map(parseListenAddress),
    announce: transportOptions.announce?.map(parseAddress),
    finders: findersOf(options),
    loopback: LOOPBACK,
  };
  const addresses = listenAddresses(
    { ...access, bootstrap: access.bootstrap.map(parseAddress) },
    reach,
    open,
  );
  if (secrets.length + authorities.length === 0)
    log('network "%s" is open: anyone who reaches a port can join', name);
  const transport = await createLibp2pTransport({
    ...transportOptions,
    silenceMs: transportOptions.silenceMs ?? times.silenceMs,
    listen: addresses,
    network: name,
    secrets,
    authorities,
    pass,
    secretKey: secretKey ?? given?.secretKey ?? systemRuntime.randomBytes(32),
  });
  closers.unshift(() => transport.close());
  return transport;
}

async function openDiscovery(
  transport: Transport,
  { bootstrap = [], tags = [], discovery = {}, stateFile, ...options }: NetworkOptions,
  times: PresetTimes,
): Promise<Discovery> {
  return createDiscovery({
    ...(stateFile === undefined ? {} : { claimRecord: await openState(stateFile) }),
    ...discovery,
    detector: withPreset(times.detector, discovery.detector),
    transport,
    bootstrap,
    find: findersOf(options),
    tags,
  });
}

/** Opens the state file. The module is imported on demand, as it needs a file system. */
async function openState(path: string): Promise<StateFile> {
  const { stateFile } = await import('@mosaik/transport/libp2p');
  return stateFile(path);
}

function findersOf({ find = [], mdns = false }: Pick<NetworkOptions, 'find' | 'mdns'>): readonly Finder[] {
  return mdns ? [...find, findByMulticast()] : find;
}

function isTransport(given: NonNullable<NetworkOptions['transport']>): given is Transport {
  return 'open' in given && typeof given.open === 'function';
}

function presetOf({ preset = 'lan' }: NetworkOptions): PresetTimes {
  if (Object.hasOwn(presets, preset)) return presets[preset];
  throw new InvalidArgumentError('preset', `must be one of ${Object.keys(presets).join(', ')}`, preset);
}

function requireGoing(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw new AbortedError('joining a network was aborted', { cause: signal.reason });
}

/** Closes all parts in sequence, as each part needs the ones below it until it is closed. Throws the first error at the end. */
async function closeAll(closers: Closers, waiting: WaitOptions): Promise<void> {
  const errors: Error[] = [];
  for (const close of closers.splice(0)) {
    try {
      await close(waiting);
    } catch (thrown) {
      errors.push(toError(thrown));
    }
  }
  if (errors[0] !== undefined) throw errors[0];
}
