import { type GroupId, invariant, type PeerId, type Runtime } from '@mosaik/primitives';
import type { Direction, Link, LinkStats } from '@mosaik/transport';
import { GroupCode } from '../codes.ts';
import type { Bond, BondEnd, BondedGroup } from './bond.ts';
import type { BulkQueue } from './bulk-queue.ts';
import type { Reassembly } from './fragments.ts';

/** A connection, as its group sessions use it. */
interface SessionConnection {
  readonly peer: PeerId;
  readonly link: Link<Uint8Array>;
  readonly bulkLink: Link<Uint8Array> | undefined;
  readonly bulkQueue: BulkQueue | undefined;
  readonly reassembly: Reassembly;
  readonly suspectedAtMs: number | undefined;
  refuse(group: GroupId, code: number, reason: string): void;
}

/** The services that a group session uses from its connection. */
export interface GroupSessionHost {
  readonly connection: SessionConnection;
  readonly runtime: Runtime;
  /** Called with 1 when a bond begins, and with -1 when it ends. */
  readonly onBonds: (change: 1 | -1) => void;
  readonly send: (frame: Uint8Array) => boolean;
}

/** One group on a connection. The session starts with the first proof from either side and ends when the group is left or refused. */
export class GroupSession {
  readonly group: BondedGroup;
  /** Whether this side has sent its proof. */
  isOffered = false;
  /** The channel number that the other side uses for the group. Set once it has proven that it has the key. */
  theirChannel: number | undefined;
  /** Whether the other side has proven that it has the write key. Also true if the group has none. */
  isSigned = false;
  #hasTicket = false;
  readonly #host: GroupSessionHost;
  #status: Uint8Array = new Uint8Array(0);
  #bond: LiveBond | undefined;
  #isOver = false;
  #change: PromiseWithResolvers<void> | undefined;

  constructor(group: BondedGroup, host: GroupSessionHost) {
    this.group = group;
    this.#host = host;
  }

  /** Whether the other side may write. */
  get isWriter(): boolean {
    return this.isSigned && this.#hasTicket;
  }

  get bond(): Bond | undefined {
    return this.#bond;
  }

  /** The status that the other member sent last. */
  get status(): Uint8Array {
    return this.#status;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Resolves when the session gets its bond or ends. If it has a bond already, resolves when it ends. */
  untilChanged(): Promise<void> {
    this.#change ??= Promise.withResolvers();
    return this.#change.promise;
  }

  /** Creates the bond once both proofs and the bulk link exist. */
  establish(): void {
    const isProven = this.isOffered && this.theirChannel !== undefined;
    if (!isProven || this.#bond !== undefined || this.#isOver) return;
    if (this.#host.connection.bulkLink === undefined) return;
    this.#bond = new LiveBond(this, this.#host);
    this.#change?.resolve();
    this.#change = undefined;
    this.#host.onBonds(1);
    this.group.onBonded(this.#bond);
  }

  /** Records whether the other side has the tickets that writers need. */
  admitted(hasTicket: boolean): void {
    if (this.#hasTicket === hasTicket) return;
    this.#hasTicket = hasTicket;
    this.reported(this.#status);
  }

  reported(status: Uint8Array): void {
    this.#status = status;
    if (this.#bond !== undefined && !this.#isOver) this.group.onStatus(this.#bond);
  }

  /** Ignores messages while no bond exists. They were sent before the bond ended. */
  receive(payload: Uint8Array): void {
    if (this.#bond !== undefined && !this.#isOver) this.group.onMessage(this.#bond, payload);
  }

  end(end: BondEnd): void {
    invariant(!this.#isOver, 'the group session has already ended');
    this.#isOver = true;
    this.#change?.resolve();
    if (this.#bond === undefined) return;
    this.#host.onBonds(-1);
    this.group.onEnded(this.#bond, end);
  }
}

class LiveBond implements Bond {
  readonly bondedAtMs: number;
  readonly #session: GroupSession;
  readonly #host: GroupSessionHost;

  constructor(session: GroupSession, host: GroupSessionHost) {
    this.#session = session;
    this.#host = host;
    this.bondedAtMs = host.runtime.now();
  }

  get peer(): PeerId {
    return this.#host.connection.peer;
  }

  get group(): GroupId {
    return this.#session.group.id;
  }

  get isWriter(): boolean {
    return this.#session.isWriter;
  }

  get isSigned(): boolean {
    return this.#session.isSigned;
  }

  get direction(): Direction {
    return this.#host.connection.link.direction;
  }

  get status(): Uint8Array {
    return this.#session.status;
  }

  get isAlive(): boolean {
    return !this.#session.isOver;
  }

  get suspectedAtMs(): number | undefined {
    return this.#host.connection.suspectedAtMs;
  }

  send(frame: Uint8Array): boolean {
    return this.isAlive && this.#host.send(frame);
  }

  sendBulk(frame: Uint8Array): boolean {
    return this.isAlive && this.bulkQueue?.send(this.#session, frame) === true;
  }

  get bulkQueue(): BulkQueue | undefined {
    return this.#host.connection.bulkQueue;
  }

  get bulkStats(): LinkStats | undefined {
    const { bulkLink, reassembly } = this.#host.connection;
    return bulkLink && { ...bulkLink.stats, receivedMessages: reassembly.position };
  }

  end(code: number, reason: string): void {
    if (this.isAlive)
      this.#host.connection.refuse(this.group, code === 0 ? GroupCode.NotAllowed : code, reason);
  }
}
