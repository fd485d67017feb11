import {
  InvalidArgumentError,
  requireKnownOptions,
  requirePositive,
  requireSwitches,
} from '@mosaik/primitives';
import type { Address, Transport } from '@mosaik/transport';
import type { ClaimRecord } from './claims/record.ts';
import type { DetectorOptions } from './detector/contract.ts';
import type { Finder } from './finders/finder.ts';

/** Options of `createDiscovery`. Times are in milliseconds. */
export interface DiscoveryOptions {
  /** The transport that connects this node to its network. Discovery does not close it. */
  readonly transport: Transport;
  /**
   * Addresses of other nodes of the network, as `host:port` or multiaddrs. One that answers is enough to join. An address at which no known
   * node answers is dialled again until one does. Host names are resolved at each dial.
   */
  readonly bootstrap?: readonly Address[];
  /** Finders that search for nodes of the network, in addition to the bootstrap addresses. Default: none. */
  readonly find?: readonly Finder[];
  /** Tags that this node has from the start. Default: none. */
  readonly tags?: readonly string[];
  /** Interval between comparisons of the catalog with that of a random neighbour, varied by up to 10 %. Default 10000. */
  readonly syncIntervalMs?: number;
  /** Time for which a peer that has left or failed is remembered, so that its old entry is not accepted again. Default 300000. */
  readonly tombstoneMs?: number;
  /** Largest accepted difference between this node's wall clock and that of a peer. Larger differences are reported. Default 10000. */
  readonly maxTimeDriftMs?: number;
  /**
   * Maximum number of peers in the catalog. Further peers are refused. One neighbour may introduce at most half of this number, and an
   * eighth is reserved for peers that are connected. Default 20000.
   */
  readonly maxPeers?: number;
  /**
   * Maximum total size of the signed entries in the catalog, in bytes, divided in the same way as `maxPeers`. In memory, entries take up to
   * four times their signed size. Default 16 MiB.
   */
  readonly maxCatalogBytes?: number;
  /**
   * Average number of signatures that this node checks each second for entries from one neighbour. An entry of more than 2 KiB counts once
   * for each 2 KiB. Default 200.
   */
  readonly verificationsPerSecond?: number;
  /**
   * Minimum number of connections that discovery maintains. It closes idle connections beyond 1.5 times this number plus two.
   * Default: 4 + log2 of the number of nodes, rounded up.
   */
  readonly degree?: number;
  /**
   * Time after its start in which an arbiter grants no claims, so that running nodes can contact it first. The arbiter decides which node
   * may create what exists only once in the network, such as a group. Default 750, or 3000 when only finders such as multicast DNS find nodes, or 0
   * when no node can contact this one.
   */
  readonly settleMs?: number;
  /**
   * Whether this node may become the arbiter when it has no bootstrap addresses. If several such nodes find each other by other means, such as
   * multicast DNS, only one of them may. Otherwise each could grant the same claim while it does not see the others. Default: true without
   * finders, or if all of them are authoritative.
   */
  readonly mayArbitrate?: boolean;
  /**
   * Whether this node starts a new network, so that no group can exist on the disk of a node that is not running. Otherwise, an arbiter
   * without a `claimRecord` from the beginning of the network cannot exclude this after a restart. Default: true if this node has no address of
   * another node, no finders, and addresses that no earlier process can have had.
   */
  readonly isNewNetwork?: boolean;
  /** Storage in which an arbiter records which peers have what, so that it knows this after a restart. Default: in memory only. */
  readonly claimRecord?: ClaimRecord | undefined;
  /** Timing of the failure detector. */
  readonly detector?: Partial<DetectorOptions>;
}

const SETTLE_MS = 750;
const SEARCH_SETTLE_MS = 3_000;

/** The finders of a node by the source of their addresses. */
interface Finders {
  /** Finders whose addresses are treated like bootstrap addresses. */
  readonly authoritative: readonly Finder[];
  /** Finders whose addresses come from unknown hosts. */
  readonly strangers: readonly Finder[];
  /**
   * Whether the node only has finders of the second kind. It must not become the arbiter by itself, because it could take itself for the oldest
   * node while it has not found the others.
   */
  readonly isSearching: boolean;
}

export function findersOf({ bootstrap = [], find = [] }: DiscoveryOptions): Finders {
  const authoritative = find.filter((finder) => finder.isAuthoritative);
  const announcing = authoritative.find((finder) => finder.announce !== undefined);
  if (announcing !== undefined)
    throw new InvalidArgumentError(
      'find',
      'must not contain an authoritative finder that announces',
      announcing.name,
      {
        remedy: 'Remove isAuthoritative, or register the addresses of the nodes in another way',
      },
    );
  const strangers = find.filter((finder) => !finder.isAuthoritative);
  const isSearching = strangers.length > 0 && bootstrap.length + authoritative.length === 0;
  return { authoritative, strangers, isSearching };
}

function defaultSettleMs(options: DiscoveryOptions): number {
  const { transport, bootstrap = [], find = [] } = options;
  // No other node can contact this one, such as a browser tab that was started alone.
  if (bootstrap.length + find.length + transport.local.addresses.value.length === 0) return 0;
  return findersOf(options).isSearching ? SEARCH_SETTLE_MS : SETTLE_MS;
}

/** The numeric options with their defaults applied. */
export interface Settings {
  readonly syncIntervalMs: number;
  readonly tombstoneMs: number;
  readonly maxTimeDriftMs: number;
  readonly maxPeers: number;
  readonly maxCatalogBytes: number;
  readonly verificationsPerSecond: number;
  readonly degree: number | undefined;
  readonly settleMs: number;
}

/**
 * Applies the defaults to the numeric options.
 *
 * @throws {InvalidArgumentError} when a number is out of range or an option does not exist.
 */
export function settingsOf(options: DiscoveryOptions): Settings {
  const settings = {
    syncIntervalMs: requirePositive('syncIntervalMs', options.syncIntervalMs ?? 10_000),
    tombstoneMs: requirePositive('tombstoneMs', options.tombstoneMs ?? 300_000),
    maxTimeDriftMs: requirePositive('maxTimeDriftMs', options.maxTimeDriftMs ?? 10_000),
    maxPeers: requirePositive('maxPeers', options.maxPeers ?? 20_000),
    maxCatalogBytes: requirePositive('maxCatalogBytes', options.maxCatalogBytes ?? 16 * 1024 * 1024),
    verificationsPerSecond: requirePositive('verificationsPerSecond', options.verificationsPerSecond ?? 200),
    settleMs:
      options.settleMs === undefined
        ? defaultSettleMs(options)
        : requirePositive('settleMs', options.settleMs),
    degree: options.degree === undefined ? undefined : requirePositive('degree', options.degree),
  };
  const { transport, bootstrap, find, tags, mayArbitrate, isNewNetwork, claimRecord, detector } = options;
  const others = { transport, bootstrap, find, tags, mayArbitrate, isNewNetwork, claimRecord, detector };
  requireKnownOptions(options, { ...settings, ...others }, 'discovery');
  requireSwitches({ mayArbitrate, isNewNetwork });
  return settings;
}
