import { DecodeError, type GroupId } from '@mosaik/primitives';
import type { BondEnd, BondedGroup } from './bond.ts';
import { GroupSession, type GroupSessionHost } from './group-session.ts';

/** The group sessions of one connection, by group id and by the other side's channel number. */
export class GroupSessions {
  readonly #host: GroupSessionHost;
  readonly #byGroup = new Map<GroupId, GroupSession>();
  /** Invariant: contains exactly the sessions of `#byGroup` for which the other side has sent a valid proof. */
  readonly #byChannel = new Map<number, GroupSession>();

  constructor(host: GroupSessionHost) {
    this.#host = host;
  }

  /** All sessions, as a copy, because handling one may end others. */
  get all(): readonly GroupSession[] {
    return [...this.#byGroup.values()];
  }

  get size(): number {
    return this.#byGroup.size;
  }

  /** Whether this side has sent its proof for at least one group. */
  get areOffered(): boolean {
    return this.#some(({ isOffered }) => isOffered);
  }

  /** Whether the other side has sent a valid proof for at least one group. */
  get areProven(): boolean {
    return this.#byChannel.size > 0;
  }

  get(id: GroupId): GroupSession | undefined {
    return this.#byGroup.get(id);
  }

  onChannel(channel: number): GroupSession | undefined {
    return this.#byChannel.get(channel);
  }

  /** Returns the session of a group and creates it if necessary. */
  of(group: BondedGroup): GroupSession {
    const session = this.#byGroup.get(group.id) ?? new GroupSession(group, this.#host);
    this.#byGroup.set(group.id, session);
    return session;
  }

  /**
   * Records that the other side has sent a valid proof for a group, and the channel number that it uses for the group from now on.
   *
   * @throws {DecodeError} when it already uses this number for another group.
   */
  proven(group: BondedGroup, channel: number): GroupSession {
    const known = this.#byChannel.get(channel);
    if (known !== undefined && known.group !== group) throw new DecodeError('schema', 'a channel twice');
    const session = this.of(group);
    if (session.theirChannel !== undefined) this.#byChannel.delete(session.theirChannel);
    session.theirChannel = channel;
    this.#byChannel.set(channel, session);
    return session;
  }

  end(id: GroupId, end: BondEnd): void {
    const session = this.#byGroup.get(id);
    if (session === undefined || session.isOver) return;
    this.#byGroup.delete(id);
    if (session.theirChannel !== undefined) this.#byChannel.delete(session.theirChannel);
    session.end(end);
  }

  /** Clears the maps at the end. Deleting 10,000 sessions one by one took a quarter of the time. */
  endAll(end: BondEnd): void {
    for (const session of this.#byGroup.values()) if (!session.isOver) session.end(end);
    this.#byGroup.clear();
    this.#byChannel.clear();
  }

  #some(holds: (session: GroupSession) => boolean): boolean {
    for (const session of this.#byGroup.values()) if (holds(session)) return true;
    return false;
  }
}
