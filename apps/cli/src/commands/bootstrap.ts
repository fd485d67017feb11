import { networkInterfaces } from 'node:os';
import { relative } from 'node:path';
import type { Address, Network } from 'mosaik';
import { systemRuntime } from 'mosaik/primitives';
import { randomNetworkSecret } from 'mosaik/transport';
import type { Context } from '../context.ts';
import { join } from '../node/join.ts';
import { plural } from '../output/format.ts';
import { inviteFileOf, stateFileOf, writeInvite } from '../settings/invite.ts';
import { interrupted } from '../waiting.ts';

const DEFAULT_LISTEN = ['/ip4/0.0.0.0/tcp/4747'];
/** Names of the bridges of Docker, Podman, LXC and libvirt. Other machines often have the same addresses on theirs. */
const BRIDGE = /^((docker|podman|lxcbr|lxdbr|virbr)\d+|docker_gwbridge|br-[\da-f]{12})$/;

export interface BootstrapOptions {
  /** Addresses to announce and to write to the invite, instead of those listened on. */
  readonly announce?: readonly Address[];
}

/** Runs a node that others can join through, until Ctrl-C. The first node of a network also creates the invite. */
export async function bootstrap(context: Context, { announce }: BootstrapOptions): Promise<void> {
  const { console, settings, io } = context;
  const listen = settings.listen ?? DEFAULT_LISTEN;
  const isFirst = !settings.isOpen && settings.secrets.length === 0;
  const secrets = isFirst ? [randomNetworkSecret(systemRuntime)] : settings.secrets;
  const stateFile = stateFileOf(settings.network, io);
  await using network = await join(context, {
    listen,
    secrets,
    stateFile,
    transport: { revocations: settings.revocations, ...(announce && { announce }) },
    // Otherwise, the state file shows whether the network is new.
    ...(isFirst ? { discovery: { isNewNetwork: true } } : {}),
  });
  const file = isFirst ? inviteFileOf(settings.network, io) : undefined;
  if (file !== undefined)
    writeInvite(file, { name: settings.network, addresses: addressesToPrint(network, announce), secrets });
  if (settings.secretKey === undefined)
    console.note(
      'without --key FILE, this node has a new identity after each restart (mosaik keygen creates a key)',
    );
  const { peerId, addresses, isOpen } = network.local;
  await console.show(
    { network: settings.network, peerId, addresses: addresses.value, isOpen, invite: file },
    () => introduction(context, network, file),
  );
  const endTelling = printOfPeers(context, network);
  await interrupted(io.interrupted);
  endTelling();
  console.note('leaving');
}

/**
 * Returns the addresses for the invite. They omit the peer id, as the node may get another key. Addresses of container bridges, and then
 * loopback addresses, are only included if the node has no better ones.
 */
function addressesToPrint(network: Network, announce: BootstrapOptions['announce']): readonly Address[] {
  const addresses = network.local.addresses.value.map((address) => address.replace(/\/p2p\/[^/]+$/, ''));
  const elsewhere = addresses.filter((address) => !/^\/(ip4\/127\.|ip6\/::1\/)/.test(address));
  const bridges = announce === undefined ? bridgeHosts() : [];
  const useful = elsewhere.filter((address) => !bridges.some((host) => address.includes(`/${host}/`)));
  return [useful, elsewhere].find(({ length }) => length > 0) ?? addresses;
}

function bridgeHosts(): readonly string[] {
  try {
    const bridges = Object.entries(networkInterfaces()).filter(([name]) => BRIDGE.test(name));
    return bridges.flatMap(([, own = []]) => own.map(({ address }) => address));
  } catch {
    // Some sandboxes do not permit listing the interfaces.
    return [];
  }
}

function introduction(
  { settings, console, io }: Context,
  network: Network,
  file: string | undefined,
): string {
  const { peerId, addresses, isOpen } = network.local;
  const title = `network ${console.style('bold', settings.network)}, this node is ${peerId}`;
  if (isOpen)
    return [
      title,
      'the network is open: anyone who reaches a port can join, with one of',
      ...addresses.value.map((address) => `  --open --bootstrap ${address}`),
    ].join('\n');
  const path = file ?? settings.inviteFile;
  if (path === undefined) return `${title}\nothers join with the same MOSAIK_SECRET`;
  const invite = relative(io.folder, path);
  return [
    title,
    file === undefined
      ? 'others join with the same invite:'
      : `others join with the invite in ${file}, a secret:`,
    `  mosaik peers --invite ${invite}`,
    `  Network.create(readFileSync('${invite}', 'utf8'))`,
  ].join('\n');
}

/** Prints the number of other nodes when it changes. Returns a function that stops it. */
function printOfPeers({ console }: Context, network: Network): () => void {
  let known = 0;
  return network.discovery.watch().subscribe(({ size }) => {
    if (size !== known) console.note(`${plural(size, 'other node')} in the network`);
    known = size;
  });
}
