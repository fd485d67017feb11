import { lookup } from 'node:dns/promises';
import { type Runtime, setNewest, withTimeout } from '@mosaik/primitives';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { Address, AddressSource } from '../../../transport.ts';
import { isLocal } from '../../dialling/claimed-addresses.ts';
import { NAMED } from '../../dialling/host-names.ts';

const FAMILIES = { dns: 0, dns4: 4, dns6: 6 } as const;
type Family = (typeof FAMILIES)[keyof typeof FAMILIES];

/** Maximum time that a dial waits for a name server. Other addresses of the peer are dialled in the meantime. */
const LOOKUP_TIMEOUT_MS = 5_000;
/** After a lookup that took too long, the names of that peer are not looked up for this multiple of the time. */
const PAUSE_FACTOR = 10;
/** Maximum number of trusted names. They include the hosts in SRV records, which a name server can change in each answer. */
const MAX_CONFIGURED = 1_024;

interface HostAddress {
  readonly address: string;
  readonly family: number;
}

/**
 * Addresses of `localhost` (RFC 6761). The operating system may know only one of them, or none in a container without `/etc/hosts`, while the
 * other node listens on the other one.
 */
const LOOPBACK: readonly HostAddress[] = [
  { address: '127.0.0.1', family: 4 },
  { address: '::1', family: 6 },
];

/** Finds the IP addresses of a host name. */
export type AddressLookup = (
  host: string,
  options: { readonly all: true; readonly family: Family },
) => Promise<readonly HostAddress[]>;

interface ResolveOptions {
  readonly signal: AbortSignal;
  /** The source of the address, unless the user provided it. */
  readonly claimedBy?: AddressSource | undefined;
}

/**
 * Resolves host names with the operating system. Results are not cached, so changes in DNS take effect at once.
 *
 * A lookup cannot be cancelled. It occupies one of two threads of Node.js until the name server answers or the operating system gives up.
 * Therefore each name has at most one running lookup, which all dials to this name share. A peer could still announce any number of names
 * whose server never answers. Names that only peers have announced are therefore looked up one after the other, so that one thread remains
 * for the names in the configuration of this node. A peer whose lookups are slow has to wait between them.
 */
export class NameResolver {
  readonly #runtime: Runtime;
  readonly #lookUp: AddressLookup;
  readonly #configured = new Map<string, true>();
  readonly #running = new Map<string, Promise<readonly HostAddress[]>>();
  /** Resolves when the last lookup of an announced name has ended. */
  #lastClaimed: Promise<unknown> = Promise.resolve();
  /** Peers with slow names, and when their names may be looked up again. */
  readonly #pausedUntilMs = new Map<AddressSource, number>();

  constructor(runtime: Runtime, lookUp: AddressLookup = lookup) {
    this.#runtime = runtime;
    this.#lookUp = lookUp;
  }

  /** Removes the limits for the host name in an address, because the configuration of this node contains it. */
  trust(address: Address): void {
    const [, , host] = NAMED.exec(address) ?? [];
    if (host !== undefined) setNewest(this.#configured, host.toLowerCase(), true, MAX_CONFIGURED);
  }

  /**
   * Resolves the host name in an address. Returns an address without a host name unchanged.
   *
   * @throws {TimeoutError} when the name server does not answer in time.
   * @throws the error of the operating system when the name cannot be resolved.
   */
  async resolve(address: Multiaddr, { signal, claimedBy }: ResolveOptions): Promise<readonly Multiaddr[]> {
    const [, kind, name = '', rest = ''] = NAMED.exec(`${address}`) ?? [];
    if (kind === undefined) return [address];
    const host = name.toLowerCase();
    const family = FAMILIES[kind as keyof typeof FAMILIES];
    const toAddress = (one: HostAddress): Multiaddr => multiaddr(`/ip${one.family}/${one.address}${rest}`);
    if (isLocal(`${address}`))
      return LOOPBACK.filter((one) => family === 0 || one.family === family).map(toAddress);
    const limits = { what: `looking up ${host}`, timeoutMs: LOOKUP_TIMEOUT_MS, signal };
    const found = await withTimeout(this.#runtime, limits, (until) =>
      claimedBy === undefined || this.#configured.has(host)
        ? this.#find(host, family)
        : this.#findClaimed(host, family, { signal: until, claimedBy }),
    );
    return found.map(toAddress);
  }

  /**
   * Returns the addresses of the nodes behind the host name in an address. If the name has at most one record of each IP version, they belong to
   * one node, and the result is the address itself.
   */
  async nodesAt(address: Address, signal: AbortSignal): Promise<readonly Address[]> {
    const found = (await this.resolve(multiaddr(address), { signal })).map((one) => one.toString());
    const versions = ['/ip4/', '/ip6/'].map((version) => found.filter((one) => one.startsWith(version)));
    return versions.find(({ length }) => length > 1) ?? [address];
  }

  #find(host: string, family: Family): Promise<readonly HostAddress[]> {
    const name = `${family} ${host}`;
    const running = this.#running.get(name);
    if (running !== undefined) return running;
    const finding = this.#lookUp(host, { all: true, family }).finally(() => this.#running.delete(name));
    this.#running.set(name, finding);
    return finding;
  }

  /** Looks up a name when no other announced name is being looked up. */
  async #findClaimed(
    host: string,
    family: Family,
    { signal, claimedBy }: Required<ResolveOptions> & { readonly claimedBy: AddressSource },
  ): Promise<readonly HostAddress[]> {
    const finding = this.#lastClaimed.then(async () => {
      // A dial that has ended in the meantime must not start a lookup.
      signal.throwIfAborted();
      this.#requireNotPaused(claimedBy);
      const startMs = this.#runtime.now();
      try {
        return await this.#find(host, family);
      } finally {
        this.#pause(claimedBy, this.#runtime.now() - startMs);
      }
    });
    this.#lastClaimed = finding.catch(() => {});
    return finding;
  }

  #requireNotPaused(peer: AddressSource): void {
    if ((this.#pausedUntilMs.get(peer) ?? 0) > this.#runtime.now())
      throw new Error(
        'the host names of this peer are not looked up now, because the last one took too long',
      );
  }

  #pause(peer: AddressSource, tookMs: number): void {
    const nowMs = this.#runtime.now();
    for (const [each, untilMs] of this.#pausedUntilMs) if (untilMs <= nowMs) this.#pausedUntilMs.delete(each);
    if (tookMs >= LOOKUP_TIMEOUT_MS) this.#pausedUntilMs.set(peer, nowMs + PAUSE_FACTOR * tookMs);
  }
}
