import { type PeerId, type Runtime, SweptMap, setNewest } from '@mosaik/primitives';
import { describeStreamCode, StreamCode } from '../../codes.ts';
import type { Selector } from '../../criteria/filter.ts';
import type { SubscriptionRefusal } from './capacity.ts';
import { BURST_MS, TimeAccount } from './time-account.ts';

/** Share of its time for which a producer waits for one peer that holds up the others. */
const WAITING_SHARE = 0.02;
/** Number of round trips in which the windows of a connection and of TCP reach their size. A distant peer seems slow until then. */
const RAMP_ROUND_TRIPS = 12;
const RAMP_MS_MAX = 3_000;
/** Share of its time that a producer spends on the criteria of one peer. */
const CRITERIA_SHARE = 0.1;
/** Maximum number of peers whose accounts are kept. Those of the peer that has subscribed least recently are removed first. */
const ACCOUNTS_MAX = 4_096;

/** A subscription of a peer. */
interface PeerChannel {
  readonly info: { readonly peer: PeerId };
}

/** What one peer takes from the other consumers of a producer. All of its subscriptions share the account. */
export interface PeerAccount {
  /** Time for which senders wait for the peer. */
  readonly waiting: TimeAccount;
  /** Time for which the criteria of the peer are evaluated. */
  readonly criteria: TimeAccount;
  /**
   * Size of the queued blocks of its subscriptions with criteria. They are copies of the matching data, while all other subscriptions share
   * their blocks. Hundreds of full queues of a peer that does not read would otherwise exhaust the memory.
   */
  copiedBytes: number;
  /** Number of its open subscriptions. */
  subscriptions: number;
}

/**
 * The accounts of all peers. They are kept after a disconnection until they are full again: a consumer that was disconnected as too slow subscribes again at once. With a
 * full account it would hold up the others again each time.
 */
export class PeerAccounts {
  readonly #runtime: Pick<Runtime, 'now'>;
  readonly #shortestRttMs: (peer: PeerId) => number | undefined;
  readonly #accounts = new SweptMap<PeerId, PeerAccount>((account) => isInUse(account, this.#runtime.now()));

  constructor(runtime: Pick<Runtime, 'now'>, shortestRttMs: (peer: PeerId) => number | undefined) {
    this.#runtime = runtime;
    this.#shortestRttMs = shortestRttMs;
  }

  /** Returns the account for a new subscription of a peer. */
  of(peer: PeerId): PeerAccount {
    const nowMs = this.#runtime.now();
    const account = this.#accounts.get(peer) ?? {
      waiting: new TimeAccount(WAITING_SHARE, nowMs, () => this.#overdraftMs(peer)),
      criteria: new TimeAccount(CRITERIA_SHARE, nowMs),
      copiedBytes: 0,
      subscriptions: 0,
    };
    setNewest(this.#accounts, peer, account, ACCOUNTS_MAX);
    return account;
  }

  /**
   * Compiles the criteria of a peer, and charges the peer for the time. Refuses them if the peer has used up its time. Otherwise it could
   * subscribe again for each datum.
   */
  compile(
    peer: PeerId,
    channels: Iterable<PeerChannel>,
    compile: () => Selector,
  ): Selector | SubscriptionRefusal {
    const startMs = this.#runtime.now();
    const { criteria } = this.of(peer);
    try {
      if (criteria.leftMs(startMs) > 0 || !hasOthers(channels, peer)) return compile();
      const code = StreamCode.CostlyCriteria;
      return { code, reason: describeStreamCode(code) ?? '' };
    } finally {
      const nowMs = this.#runtime.now();
      criteria.spend(nowMs - startMs, nowMs);
    }
  }

  /** The shortest round trip counts, because a near peer seems distant while its process starts or its connection is saturated. */
  #overdraftMs(peer: PeerId): number {
    const rampMs = Math.min(RAMP_MS_MAX, RAMP_ROUND_TRIPS * (this.#shortestRttMs(peer) ?? 0));
    return Math.max(0, rampMs - BURST_MS);
  }
}

/** Whether an account has a subscription, or differs from a new one. */
function isInUse({ subscriptions, copiedBytes, waiting, criteria }: PeerAccount, nowMs: number): boolean {
  return subscriptions > 0 || copiedBytes > 0 || !waiting.isFull(nowMs) || !criteria.isFull(nowMs);
}

/** Whether a producer has consumers on other nodes than this peer. */
export function hasOthers(channels: Iterable<PeerChannel>, peer: PeerId): boolean {
  for (const { info } of channels) if (info.peer !== peer) return true;
  return false;
}
