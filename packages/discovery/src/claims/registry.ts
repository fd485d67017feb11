import type { Scope } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { Announcer } from '../announce/announcer.ts';
import type { CatalogState } from '../catalog/catalog-state.ts';
import { hasPrefix } from '../entry/id-prefixes.ts';
import type { OwnEntry } from '../entry/own-entry.ts';
import type { PeerEntry } from '../entry/peer-entry.ts';
import type { DiscoveryOptions } from '../options.ts';
import type { Bootstrap } from '../overlay/bootstrap.ts';
import { Arbiter } from './arbiter.ts';
import { Claimant } from './claimant.ts';
import type { Claim, ClaimOptions } from './claims.ts';
import { Holders } from './holders.ts';
import { Recorder } from './record.ts';
import { serveClaims } from './serve.ts';

interface RegistryOptions extends Pick<DiscoveryOptions, 'claimRecord' | 'isNewNetwork' | 'find'> {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly state: CatalogState;
  readonly bootstrap: Bootstrap;
  readonly own: OwnEntry;
  readonly announcer: Announcer;
  readonly settleMs: number;
  readonly mayArbitrate: boolean;
  /** Returns the time at which this node started, by the clock of its entries. */
  readonly ownStart: () => number;
}

/** Manages what must exist only once in the network: which peers have it, the claims of this node, and the answers to claims of others. */
export class ClaimRegistry {
  readonly #options: RegistryOptions;
  readonly #holders: Holders;
  readonly #recorder: Recorder;
  readonly #arbiter: Arbiter;
  readonly #claimant: Claimant;

  constructor(options: RegistryOptions) {
    const { scope, transport, state, own, announcer, bootstrap, find = [] } = options;
    const isFirst = bootstrap.others.length + find.length === 0 && transport.local.hasNewAddresses;
    this.#options = options;
    this.#holders = new Holders((peer) => state.get(peer) !== undefined);
    this.#recorder = new Recorder({
      record: options.claimRecord,
      holders: this.#holders,
      self: transport.local.peerId,
      isNewNetwork: options.isNewNetwork ?? isFirst,
    });
    // Another node may open the same record afterwards.
    scope.onClose(() => this.#recorder.close());
    this.#arbiter = new Arbiter({ ...options, holders: this.#holders, recorder: this.#recorder });
    this.#claimant = new Claimant({
      scope,
      transport,
      arbiter: this.#arbiter,
      bootstrap,
      isHeldBy: (peer, key) => {
        const entry = state.get(peer)?.entry;
        return (
          entry !== undefined && (hasPrefix(entry.heldInMemory, key) || hasPrefix(entry.heldOnDisk, key))
        );
      },
      process: own.process,
      nextMs: () => announcer.nextMs(),
      own,
      changed: () => announcer.announceOffers(),
    });
  }

  /** Reads the record of this node's last process, before this process decides anything. */
  load(): Promise<void> {
    return this.#recorder.load();
  }

  /** Starts to answer other nodes. */
  serve(): void {
    serveClaims(this.#options.scope, this.#options.transport, this.#arbiter);
  }

  /** Creates a claim of this node. */
  claim(options: ClaimOptions): Claim {
    return this.#claimant.claim(options);
  }

  /** Whether any peer has, or may have, something that must exist only once. */
  get knowsHolders(): boolean {
    return !this.#holders.areNone;
  }

  /** Handles a newer entry of a peer or of this node. */
  announced(entry: PeerEntry): void {
    const { knowsHolders } = this;
    this.#holders.announced(entry);
    // The backoff of bootstrap addresses ends with the first holder.
    if (!knowsHolders && this.knowsHolders) this.#options.bootstrap.retryNow();
    this.#arbiter.changed();
  }

  /** Handles a finished sync with a peer. */
  compared(): void {
    this.#arbiter.compared();
  }
}
