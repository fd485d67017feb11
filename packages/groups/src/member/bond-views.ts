import { createWatch, type Watch, type WatchSource } from '@mosaik/primitives';
import type { MemberId } from '@mosaik/raft';
import type { BondView, MemberRole } from '../group.ts';
import type { MemberContext } from './context.ts';

/** Minimum time between two updates that only renew the round trips, in ms. */
const RTT_UPDATE_MS = 1_000;

/** Returns the role of a member in the view of this one. */
export function roleOf({ leader, works }: MemberContext, id: MemberId | undefined): MemberRole {
  if (id === undefined) return 'new';
  if (id === leader) return 'leader';
  const configuration = works?.replica.status.configuration.configuration;
  if (configuration?.voters.includes(id) === true) return 'voter';
  return configuration?.learners.includes(id) === true ? 'learner' : 'new';
}

/** The bonds of a member, as `Group.bonds` reports them. */
export class BondViews {
  readonly watch: WatchSource<readonly BondView[]> = createWatch<readonly BondView[]>([]);
  /** Whether the program has requested the views. Most never do. */
  #isRead = false;
  readonly #member: MemberContext;
  /** The immutable values from which the views were derived. */
  #sources: readonly unknown[] = [];
  #updatedAtMs = Number.NEGATIVE_INFINITY;

  constructor(member: MemberContext) {
    this.#member = member;
  }

  /** Returns the watch, and keeps it up to date from now on. */
  read(): Watch<readonly BondView[]> {
    const isFirst = !this.#isRead;
    this.#isRead = true;
    if (isFirst && !this.watch.isClosed) this.refresh();
    return this.watch;
  }

  /** Updates the views if they have changed. Otherwise it takes constant time, because it runs after each applied entry. */
  refresh(): void {
    if (!this.#isRead) return;
    const { peers, leader, works, runtime, options } = this.#member;
    const sources = [peers.all(), leader, works?.replica.status.configuration.configuration];
    const isSame = sources.every((source, index) => source === this.#sources[index]);
    const nowMs = runtime.now();
    if (isSame && nowMs - this.#updatedAtMs < RTT_UPDATE_MS) return;
    this.#sources = sources;
    this.#updatedAtMs = nowMs;
    this.watch.set(
      peers.all().map(({ bond, status }) => ({
        peer: bond.peer,
        member: status.member,
        direction: bond.direction,
        bondedAtMs: bond.bondedAtMs,
        rttMs: options.rttMs(bond.peer),
        role: roleOf(this.#member, status.member),
        isLeaving: status.isLeaving,
      })),
    );
  }
}
