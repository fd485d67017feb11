import type { PeerInfo } from '@mosaik/discovery';
import { type Scope, setNewest } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import type { Selector } from '../criteria/filter.ts';
import type { Epoch, Sequence } from '../wire/messages.ts';
import { Share } from './share.ts';
import { ShareMember } from './share-member.ts';

/** Maximum number of shares to remember after they have lost data. */
const LOST_MAX = 1_024;

/** A consumer that wants to join a share. */
interface ShareCandidate {
  readonly link: Link<Uint8Array>;
  readonly info: PeerInfo;
  readonly selector: Selector | undefined;
  /** Name of the share. */
  readonly share: string;
}

interface SharesOptions {
  readonly scope: Scope;
  readonly epoch: Epoch;
  /** Subscribes a share like a single consumer. */
  readonly subscribe: (first: ShareCandidate) => {
    readonly source: Link<Uint8Array>;
    readonly first: Sequence;
  };
  /** Called when a member has joined or left. */
  readonly onChange: () => void;
}

/** The shares of one epoch of a producer. Consumers with the same name and the same criteria belong to the same share. */
export class Shares {
  readonly #options: SharesOptions;
  readonly #shares = new Map<string, Share>();
  /** First sequence number of the data that ended shares have lost. */
  readonly #lostFrom = new Map<string, Sequence>();

  constructor(options: SharesOptions) {
    this.#options = options;
  }

  get members(): readonly ShareMember[] {
    return [...this.#shares.values()].flatMap(({ members }) => [...members]);
  }

  join(candidate: ShareCandidate): void {
    const { link, info, selector, share: name } = candidate;
    const key = JSON.stringify([name, selector?.id]);
    const share = this.#shares.get(key) ?? this.#create(key, candidate);
    share.add(new ShareMember(link, info, this.#options.scope.runtime));
  }

  /** Resolves when the current shares have ended, with whether their members have processed all data. Call this when the producer closes. */
  async ended(): Promise<boolean> {
    return (await Promise.all([...this.#shares.values()].map(({ ended }) => ended))).every(Boolean);
  }

  /** Ends all shares at once. */
  abandon(): void {
    for (const share of [...this.#shares.values()]) share.abandon();
  }

  #create(key: string, candidate: ShareCandidate): Share {
    const { scope, epoch, subscribe, onChange } = this.#options;
    const share = new Share({
      ...subscribe(candidate),
      scope,
      epoch,
      lostFrom: this.#lostFrom.get(key),
      onChange,
      onEnd: (lostFrom) => {
        if (this.#shares.get(key) === share) this.#shares.delete(key);
        setNewest(this.#lostFrom, key, lostFrom, LOST_MAX);
      },
    });
    this.#lostFrom.delete(key);
    this.#shares.set(key, share);
    return share;
  }
}
