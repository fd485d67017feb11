import type { PeerInfo } from '@mosaik/discovery';
import { createLog, type Scope, SingleFlight, type TimeSlices, type WaitOptions } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import type { Selector } from '../../criteria/filter.ts';
import { forgetOldest } from '../../forget-oldest.ts';
import type { Epoch, Sequence } from '../../wire/messages.ts';
import { Share, type ShareEnd } from './share.ts';
import { ShareMember } from './share-member.ts';

/** Maximum number of shares to remember after they have ended. */
const ENDS_MAX = 2_048;
/** Number of shares without members from which each new share ends the one that has waited longest. They still receive all data. */
const EMPTY_MAX = 256;
const log = createLog('streams');

/** A consumer that wants to join a share. */
interface ShareCandidate {
  readonly link: Link<Uint8Array>;
  readonly info: PeerInfo;
  readonly selector: Selector | undefined;
  /** Name of the share. */
  readonly share: string;
}

const ABANDONED =
  'the share %s of "%s" skips the datum with the sequence number %d, because two consumers have failed with it. The others get a gap';

/** A consumer chooses the name of its share. Control characters in it could forge lines of the log. */
const quoted = (name: string): string => JSON.stringify(name);

interface SharesOptions {
  /** Name of the stream. */
  readonly name: string;
  readonly scope: Scope;
  readonly epoch: Epoch;
  /** Shared by all shares of the node. */
  readonly slices: TimeSlices;
  /** Subscribes a share like a single consumer. */
  readonly subscribe: (
    first: ShareCandidate,
    stalledMs: (nowMs: number) => number,
  ) => {
    readonly source: Link<Uint8Array>;
    readonly first: Sequence;
    /** Number of messages that were sent to `source`. */
    readonly sentMessages: () => number;
  };
  /** Called when a member has joined or left. */
  readonly onChange: () => void;
}

/** The shares of one epoch of a producer. Consumers with the same name and the same criteria belong to the same share. */
export class Shares {
  readonly #options: SharesOptions;
  readonly #shares = new Map<string, Share>();
  /** The shares without members. The one that has waited longest comes first. */
  readonly #empty = new Set<Share>();
  /** The ends of shares that no consumer has joined since. The next one receives a gap. */
  readonly #ends = new Map<string, ShareEnd>();
  readonly #flushes = new SingleFlight<void>(() => 'flushing a stream');
  #begunFlushes = 0;
  #hasAlerted = false;
  #hasDropped = false;
  /** Whether the loss of a share's data was reported, or will be at the end of the epoch. */
  #isLossReported = false;

  constructor(options: SharesOptions) {
    this.#options = options;
  }

  /** Number of members of all shares. */
  get memberCount(): number {
    return this.#shares.values().reduce((count, { members }) => count + members.size, 0);
  }

  *members(): Generator<ShareMember, void, void> {
    for (const share of this.#shares.values()) yield* share.members;
  }

  join(candidate: ShareCandidate): void {
    const { link, info, selector, share: name } = candidate;
    const key = JSON.stringify([name, selector?.id]);
    const share = this.#shares.get(key) ?? this.#create(key, candidate);
    share.add(new ShareMember(link, info, this.#options.scope.runtime));
  }

  /** Waits until the current shares have ended, and alerts if no consumer has received the gap for lost data. Call this when the epoch ends. */
  async ended(cause: 'was closed' | 'began another epoch'): Promise<void> {
    this.#isLossReported = true;
    await Promise.all([...this.#shares.values()].map(({ ended }) => ended));
    if ([...this.#ends.values()].every(({ isComplete }) => isComplete)) return;
    log.alert('the producer of "%s" %s before its shares had processed all data', this.#options.name, cause);
  }

  /** Resolves when each share has given the data that was sent so far to its members, or has ended. */
  async flushed(options: WaitOptions = {}): Promise<void> {
    // Callers join a flush only before it begins, because data returns to a flushed share when a member leaves.
    await this.#flushes.run(String(this.#begunFlushes), options, async (signal) => {
      await Promise.resolve();
      this.#begunFlushes++;
      await Promise.all([...this.#shares.values()].map((share) => share.flushed({ signal })));
    });
  }

  /** Ends all shares at once. */
  abandon(): void {
    for (const share of [...this.#shares.values()]) share.abandon();
  }

  #remember(key: string, end: ShareEnd): void {
    this.#ends.set(key, end);
    if (this.#ends.size <= ENDS_MAX) return;
    const forgotten = forgetOldest(this.#ends, ({ isComplete }) => isComplete);
    if (forgotten?.isComplete !== false || this.#hasAlerted) return;
    this.#hasAlerted = true;
    log.alert(
      'more than %d shares of "%s" have ended before they had processed all data. The oldest get no gap if they return. Reuse the names of shares',
      ENDS_MAX / 2,
      this.#options.name,
    );
  }

  /** Consumers do not acknowledge gaps, and may fail before they have read one. So the producer reports lost data as well. */
  #reportLoss({ share }: ShareCandidate, { isComplete, lostFrom }: ShareEnd): void {
    if (isComplete || this.#isLossReported) return;
    this.#isLossReported = true;
    log.alert(
      'the share %s of "%s" has lost data from the sequence number %d on, because its consumers were absent or too slow. The next one gets a gap. Further such losses print no alert',
      quoted(share),
      this.#options.name,
      lostFrom,
    );
  }

  #reportDropped(): void {
    if (this.#hasDropped) return;
    this.#hasDropped = true;
    log.alert(
      'a share of "%s" drops data that its free consumers cannot read, because the others hang',
      this.#options.name,
    );
  }

  #create(key: string, candidate: ShareCandidate): Share {
    const { name, scope, epoch, slices, subscribe, onChange } = this.#options;
    if (this.#empty.size >= EMPTY_MAX) this.#empty.values().next().value?.expire();
    const share: Share = new Share({
      ...subscribe(candidate, (nowMs) => this.#shares.get(key)?.stalledMs(nowMs) ?? 0),
      scope,
      epoch,
      slices,
      lostFrom: this.#ends.get(key)?.lostFrom,
      onChange: () => {
        if (share.members.size === 0 && this.#shares.get(key) === share) this.#empty.add(share);
        else this.#empty.delete(share);
        onChange();
      },
      onDropped: () => this.#reportDropped(),
      onAbandoned: (sequence) => log.alert(ABANDONED, quoted(candidate.share), name, sequence),
      onEnd: (end) => {
        if (this.#shares.get(key) === share) this.#shares.delete(key);
        this.#empty.delete(share);
        this.#reportLoss(candidate, end);
        this.#remember(key, end);
      },
    });
    this.#ends.delete(key);
    this.#shares.set(key, share);
    return share;
  }
}
