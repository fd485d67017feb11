import { type PeerId, setNewest } from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';
import type { PeerEntry } from '../entry/peer-entry.ts';

/**
 * A connection that breaks within this time is considered unstable. The intervals between dials then grow, because another process may use
 * this node's key.
 */
const STABLE_MS = 5_000;
const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 5_000;
/** Maximum number of stored answers from addresses that a host name no longer resolves to. */
const OLD_ANSWERS_MAX = 1_024;

/** The last node that answered at an address. */
interface Answer {
  readonly peer: PeerId;
  readonly dialMs: number;
  readonly atMs: number;
  /** Number of consecutive connections to this node that broke soon. */
  readonly breaks: number;
  /** The process of the node, once its entry has arrived. */
  readonly process: number | undefined;
}

/** Stores which node answered last at each bootstrap address, and whether the connections to it are stable. */
export class BootstrapAnswers extends Map<Address, Answer> {
  /** Records an answer at one of `addressCount` current addresses. */
  add(address: Address, answer: Pick<Answer, 'peer' | 'dialMs' | 'atMs'>, addressCount: number): void {
    const last = this.get(address);
    const hasBroken = last?.peer === answer.peer && answer.atMs - last.atMs < STABLE_MS + MAX_RETRY_MS;
    const breaks = hasBroken ? last.breaks + 1 : 0;
    setNewest(this, address, { ...answer, breaks, process: last?.process }, addressCount + OLD_ANSWERS_MAX);
  }

  /** Handles an entry of a peer. Connections that broke because it restarted do not delay the next dial. */
  onEntry({ peer, process, rival }: PeerEntry): void {
    // Two processes with one key take turns, which is no restart.
    if (rival !== undefined) return;
    for (const [address, answer] of this)
      if (answer.peer === peer && answer.process !== process)
        this.set(address, { ...answer, process, breaks: 0 });
  }

  /** Whether the next dial of an address has to wait, because its last connections broke soon. */
  isUnstable(address: Address, nowMs: number): boolean {
    const { atMs = 0, breaks = 0 } = this.get(address) ?? {};
    return breaks > 0 && nowMs - atMs < Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 2 ** (breaks - 1));
  }
}
