import type { PeerInfo } from '@mosaik/discovery';
import { abortable, type GroupId, type PeerId, type Runtime, shortId } from '@mosaik/primitives';
import type { LogIndex, MemberId } from '@mosaik/raft';
import type { StateMachine } from '@mosaik/state-machine';
import { freeWhenSent } from '@mosaik/transport';
import type { GroupBonds } from '../bonds/bond.ts';
import type { ConsensusSettings } from '../options.ts';
import { encodeGroupMessage, type GroupMessage } from '../wire/messages.ts';
import { Changes } from './changes.ts';
import type { Components, LogIncarnation } from './incarnation/log-incarnation.ts';
import { LeaderHistory } from './leader-history.ts';
import { isBulk, isOfReader } from './message-kinds.ts';
import { ObserverMesh } from './observer-mesh.ts';
import type { MemberOptions, MemberState } from './options.ts';
import { Peers } from './peers.ts';
import { Timestamped } from './timestamped.ts';

/** Messages of this size are freed when they were sent. Otherwise sending a large state causes several garbage collections a second. */
const FREED_BYTES_MIN = 16 * 1024;

/** A state hash of another member that differs from this member's hash. */
interface Divergence {
  readonly index: LogIndex;
  readonly member: MemberId;
  /** Monotonic time at which the difference was found, in ms. */
  readonly noticedAtMs: number;
}

/**
 * The part of a member that its components share: its configuration, its current state, and the other members. Components read it, and
 * report events through the abstract methods. They do not know each other, except through their constructors.
 */
export abstract class MemberContext {
  readonly options: MemberOptions;
  readonly id: GroupId;
  readonly runtime: Runtime;
  readonly settings: ConsensusSettings;
  readonly machine: StateMachine;
  readonly peers: Peers = new Peers();
  readonly changes: Changes = new Changes();
  readonly standing: Timestamped<MemberState>;
  /** The current leader, as far as this member knows. */
  readonly leading: Timestamped<MemberId | undefined>;
  readonly leaders: LeaderHistory = new LeaderHistory();
  /** Set when the state hash of another member differs from this member's hash. */
  divergence: Divergence | undefined;
  /** Whether the disk had stalled at the last review. */
  isDiskStalled = false;
  protected current: LogIncarnation | undefined;
  protected bonds: GroupBonds | undefined;
  protected leavesForGood = false;
  readonly #mesh: ObserverMesh;

  constructor(options: MemberOptions) {
    this.options = options;
    this.#mesh = new ObserverMesh(options, (info) => this.admission.admits(info));
    this.id = options.id;
    this.runtime = options.scope.runtime;
    this.settings = options.settings;
    this.machine = options.machine;
    this.standing = new Timestamped<MemberState>(this.runtime, 'opening');
    this.leading = new Timestamped<MemberId | undefined>(this.runtime, undefined);
  }

  /** Decides which peers may be members. */
  abstract readonly admission: { admits(peer: PeerInfo): boolean; mayBond(peer: PeerInfo): boolean };
  /** Notifies listeners of a change and schedules a review of the voters. */
  abstract changed(): void;
  /** Must be called when the status that this member sends to others has changed. */
  abstract onStatusChanged(): void;
  abstract onFailed(error: Error): void;

  /** Identifies the group in log messages: its name, if it has one, and the beginning of its id. */
  get label(): string {
    const { name } = this.options;
    return name === undefined ? shortId(this.id) : `${name} (${shortId(this.id)})`;
  }

  get incarnation(): LogIncarnation | undefined {
    return this.current;
  }

  /** Undefined while the log has no lineage. */
  get works(): Components | undefined {
    return this.current?.works;
  }

  get state(): MemberState {
    return this.standing.value;
  }

  get leader(): MemberId | undefined {
    return this.leading.value;
  }

  get isLeader(): boolean {
    return this.leader !== undefined && this.leader === this.current?.member;
  }

  /** Whether the log of this member is lost when its process ends, together with its vote. */
  isEphemeral(): boolean {
    const isInMemory = this.options.storage.durability === 'memory' || this.current?.damaged !== undefined;
    return isInMemory || this.leavesForGood;
  }

  /** Starts a task that writes to the disk. A node that closes does not wait for it, because the disk may have stalled. */
  spawnOnDisk(name: string, task: () => Promise<void>): void {
    this.options.scope.spawn(name, (signal) => abortable(task(), name, { signal }));
  }

  /** Whether a member with a bond belongs to the same log lineage. */
  isOurs(member: MemberId): boolean {
    const lineage = this.works?.lineage.id;
    return lineage !== undefined && this.peers.of(member)?.status.lineage?.id === lineage;
  }

  /** Whether a peer runs a voter, or ran it when that voter was last seen. */
  hasVoterOn(peer: PeerId): boolean {
    const { voters = [] } = this.works?.replica.status.configuration.configuration ?? {};
    return voters.some((id) => this.peers.peerOf(id) === peer);
  }

  /** Whether this member needs no bond with a peer. A voter that has restarted as an observer still counts for the quorum. */
  needsNoBondWith(info: PeerInfo): boolean {
    return this.#mesh.needsNoBondWith(info) && !this.hasVoterOn(info.peer);
  }

  /** Sends a message. Returns false if there is no bond with this member or its send buffer is full. */
  send(to: MemberId, message: GroupMessage): boolean {
    const bond = this.peers.of(to)?.bond;
    const from = this.current?.member;
    if (bond === undefined || from === undefined || this.bonds === undefined) return false;
    if (!this.options.mayWrite() && !isOfReader(message)) return false;
    if (message.kind === 'raft' && message.message.type === 'preVoteRequest' && !this.#canWin()) return false;
    const frame = encodeGroupMessage(this.bonds.channel, { from, to }, message);
    if (frame.length >= FREED_BYTES_MIN) freeWhenSent(frame);
    return isBulk(message) ? bond.sendBulk(frame) : bond.send(frame);
  }

  /** Whether this member has bonds with a majority of the voters. Otherwise each group without a quorum would send pre-votes for ever. */
  #canWin(): boolean {
    const { voters = [] } = this.works?.replica.status.configuration.configuration ?? {};
    const bonded = voters.filter((id) => id === this.current?.member || this.peers.of(id) !== undefined);
    return 2 * bonded.length > voters.length;
  }

  /** See {@link GroupBonds.joinAgain}. */
  async joinAgain(peer: PeerId): Promise<void> {
    await this.bonds?.joinAgain(peer);
  }
}
