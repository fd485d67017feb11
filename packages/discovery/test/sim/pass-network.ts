import { createScope, type PeerId } from '@mosaik/primitives';
import { createDisk, type Disk, type Host, type World } from '@mosaik/testing';
import {
  formatPass,
  issuePass,
  issueRevocation,
  type LocalPeer,
  persistRevocations,
  type RevocationFile,
  type Transport,
} from '@mosaik/transport';
import { expect } from 'vitest';
import { createDiscovery } from '../../src/index.ts';
import { knowEachOther, type Node } from './cluster.ts';

const HOUR_MS = 3_600_000;

/** A bug that the simulation has to find. */
export interface Mutant {
  /** Changes the transport that discovery works with. */
  readonly transport?: (transport: Transport) => Transport;
  /** Nodes do not save revocations. */
  readonly isForgetful?: boolean;
}

/** A network whose authority runs on none of its nodes. */
export class PassNetwork {
  /** The nodes, in the order of their hosts. */
  readonly nodes: Node[] = [];
  readonly #world: World;
  readonly #mutant: Mutant;
  readonly #authority: LocalPeer;
  readonly #disks = new Map<Host, Disk>();
  /** Each node knows all addresses, those of former members included. */
  readonly #bootstrap: readonly string[];
  #serial = 0;

  constructor(world: World, count: number, mutant: Mutant = {}) {
    this.#world = world;
    this.#mutant = mutant;
    this.#authority = world.host('authority').transport({ network: 'elsewhere' }).local;
    this.#bootstrap = Array.from({ length: count }, (_, index) => `sim://node-${index}`);
  }

  /** The public key of the authority. */
  get authority(): PeerId {
    return this.#authority.peerId;
  }

  /** Starts a node on each host, and waits until all know each other. */
  async startAll(skewMs?: () => number): Promise<void> {
    const hosts = this.#bootstrap.map((_, index) =>
      this.#world.host(`node-${index}`, { skewMs: skewMs?.() ?? 0 }),
    );
    this.nodes.push(...(await Promise.all(hosts.map((host) => this.#start(host)))));
    await this.untilKnown(this.nodes);
  }

  /** Starts a further node, whose address is not a bootstrap address. */
  async add(): Promise<Node> {
    const node = await this.#start(this.#world.host(`node-${this.nodes.length}`));
    this.nodes.push(node);
    await this.untilKnown(this.nodes);
    return node;
  }

  /** Ends the process of a node and starts the next one, with the pass that the node had. */
  async restart(index: number, mode: 'kill' | 'powerLoss' = 'kill'): Promise<void> {
    const { host, transport } = this.nodes[index] as Node;
    const pass = transport.membership.own.value;
    host.crash({ mode });
    host.restart();
    this.nodes[index] = await this.#start(host, pass && formatPass(pass));
  }

  async pass({ local }: Transport, roles: readonly string[], lifetimeMs: number = HOUR_MS): Promise<string> {
    const expiresAtMs = this.#world.runtime.wallNow() + lifetimeMs;
    const { peerId: peer, network } = local;
    const claims = { peer, network, roles, serial: ++this.#serial, expiresAtMs };
    return formatPass(await issuePass(claims, this.#authority));
  }

  /** Revokes a node, or another peer of its network. */
  async revocation({ transport: { local } }: Node, peer: PeerId = local.peerId): Promise<Uint8Array> {
    const expiresAtMs = this.#world.runtime.wallNow() + HOUR_MS;
    const claims = { peer, network: local.network, serial: this.#serial, expiresAtMs };
    return (await issueRevocation(claims, this.#authority)).bytes;
  }

  untilKnown(members: readonly Node[]): Promise<void> {
    return this.#world.until(() => knowEachOther(members), { withinMs: 60_000, everyMs: 50 });
  }

  async #start(host: Host, pass?: string): Promise<Node> {
    const transport = host.transport({ authorities: [this.#authority.peerId] });
    const { membership } = transport;
    await membership.renew(pass ?? (await this.pass(transport, [host.name])));
    if (this.#mutant.isForgetful !== true) {
      const onError = (error: Error): never => expect.fail(error.message);
      const scope = createScope({ runtime: transport.runtime, name: 'revocations', onError });
      await persistRevocations(membership, { file: this.#fileOf(host), scope });
    }
    const seen = this.#mutant.transport?.(transport) ?? transport;
    const discovery = await createDiscovery({ transport: seen, bootstrap: this.#bootstrap });
    return { host, transport, discovery };
  }

  #fileOf(host: Host): RevocationFile {
    const disk = this.#disks.get(host) ?? createDisk(host, { runtime: this.#world.runtime });
    this.#disks.set(host, disk);
    const mount = disk.mount();
    return {
      read: async () => mount.read('revocations'),
      write: async (content) => {
        mount.replace('revocations', content);
        await mount.sync();
      },
    };
  }
}

/** Whether `members` have neither a connection to nor an entry of `former`. */
export function isExpelled(former: Node, members: readonly Node[]): boolean {
  const peer = former.transport.local.peerId;
  return members.every(
    ({ transport, discovery }) => !transport.connections.value.has(peer) && !discovery.catalog.has(peer),
  );
}
