import type { PeerId, UniqueId } from '@mosaik/primitives';
import type { Address, Direction, DisconnectReason, Membership } from '@mosaik/transport';
import { type ChannelEnd, FlowControl } from '@mosaik/transport/link';
import { EventKind } from '../clock/event-kind.ts';
import type { SimEvent } from '../clock/event-queue.ts';
import type { Process } from '../world/process.ts';
import { type SimChannel, WINDOW_BYTES } from './channel.ts';
import type { PathEnd } from './path.ts';
import type { ArrivalOrder, Lane, Line, LinkOrder } from './route.ts';

/** Size of a packet that ends a connection, such as a FIN or RST. */
const END_BYTES = 20;

/** A transport as seen by connections. */
export interface Endpoint {
  readonly process: Process;
  readonly machine: Machine;
  readonly peerId: PeerId;
  /** Two endpoints can connect if they have one of these keys in common. */
  readonly networkKeys: readonly UniqueId[];
  /** Decides whether the other side is a member, after it has presented a network key. */
  readonly membership: Membership;
  readonly address: Address;
  readonly silenceTimeoutMs: number;
  /** False once the transport is closing. It then accepts no connections. */
  readonly isOpen: boolean;
  /** Descriptions of open and pending work. */
  readonly activity: readonly string[];
  /** Returns this endpoint's side of the connection to a peer. */
  sideTo(peer: PeerId): ConnectionSide | undefined;
  connected(side: ConnectionSide): void;
  disconnected(side: ConnectionSide, reason: DisconnectReason): void;
  /** Handles a request of the other side to open a link. */
  asked(side: ConnectionSide, request: OpenRequest): void;
}

/** A request to open a link. The answers are sent back as packets. */
export interface OpenRequest {
  readonly protocolId: string;
  readonly lane: Exclude<Lane, 'both'>;
  accepted(channel: SimChannel): void;
  unsupported(): void;
}

/** A host as seen by the network. */
export interface Machine extends PathEnd {
  readonly name: string;
  readonly index: number;
  readonly isPowered: boolean;
  /** Whether other machines can connect to this one without a relay. */
  readonly isReachable: boolean;
  /** Transports by port; see `address.ts`. */
  readonly listeners: ReadonlyMap<number, ConnectionListener>;
}

/** A transport that accepts connections. */
export interface ConnectionListener extends Endpoint {
  readonly process: Process;
  readonly peerId: PeerId;
}

interface ConnectionOptions {
  readonly there: Line;
  readonly back: Line;
  /** The member that relays the connection. */
  readonly relay?: Endpoint | undefined;
  /** Whether the acceptor has made the connection, because the dialler could reach it only through a relay. */
  readonly isReversed?: boolean | undefined;
}

/** A connection between two endpoints, like TCP with a multiplexer. Its two sides may have different knowledge. */
export class SimConnection {
  readonly dialer: ConnectionSide;
  readonly acceptor: ConnectionSide;
  /** The member that relays the connection. */
  readonly relay: Endpoint | undefined;

  constructor(dialer: Endpoint, acceptor: Endpoint, { there, back, relay, isReversed }: ConnectionOptions) {
    this.relay = relay;
    this.dialer = new ConnectionSide(this, dialer, isReversed ? 'inbound' : 'outbound', there);
    this.acceptor = new ConnectionSide(this, acceptor, isReversed ? 'outbound' : 'inbound', back);
  }

  get sides(): readonly [ConnectionSide, ConnectionSide] {
    return [this.dialer, this.acceptor];
  }

  get isOver(): boolean {
    return !this.dialer.isOpen && !this.acceptor.isOpen;
  }

  /** Resets the connection within the network. Both sides are notified at once, and data in flight is lost. */
  lose(): void {
    for (const side of this.sides) {
      side.process.scheduler.soon(side.process, EventKind.loss, () => side.finish('lost'));
    }
  }
}

/** Number of silent periods after which a connection ends that no link uses. Otherwise one is enough. */
const UNUSED_PERIODS = 12;
/** Number of such periods after data on an idle link during which a silence is detected at once. */
const PERIODS_AFTER_DATA = 2;

/** One end of a connection. Invariant: after `isOpen` has become false, this side never sends or receives anything again. */
export class ConnectionSide {
  readonly connection: SimConnection;
  readonly endpoint: Endpoint;
  readonly direction: Direction;
  /** The route to the other side. */
  readonly route: Line;
  readonly channels: Set<SimChannel> = new Set();
  /** Determines the windows that this side grants, as in the real transport. */
  readonly windows: FlowControl;
  /** {@link Runtime.now} when the connection was made. */
  readonly openedAtMs: number;
  readonly #order: ArrivalOrder = { controlMs: 0, bulkMs: 0 };
  #isOpen = true;
  /** Event that declares the peer silent, unless it is cancelled before. */
  #silence: SimEvent | undefined;
  #silentPeriods = 0;
  /** Whether the current silence ends the connection after one period, even without an active link. */
  #isNeeded = false;
  #dataAtMs = Number.NEGATIVE_INFINITY;
  #loss: SimEvent | undefined;

  constructor(connection: SimConnection, endpoint: Endpoint, direction: Direction, route: Line) {
    this.connection = connection;
    this.endpoint = endpoint;
    this.direction = direction;
    this.route = route;
    const { runtime } = endpoint.process;
    this.openedAtMs = runtime.now();
    const rttMs = (): number => this.route.path.latencyMs + this.other.route.path.latencyMs;
    this.windows = new FlowControl({ runtime, rttMs, sharedBytes: WINDOW_BYTES });
  }

  get process(): Process {
    return this.endpoint.process;
  }

  get other(): ConnectionSide {
    const { dialer, acceptor } = this.connection;
    return this === dialer ? acceptor : dialer;
  }

  get peer(): PeerId {
    return this.other.endpoint.peerId;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Sends a packet to the other side. It is dropped if the connection has ended there. */
  transmit(lane: Lane, bytes: number, deliver: () => void, link?: LinkOrder): void {
    if (!this.#isOpen) return;
    const { other } = this;
    this.route.transmit({
      bytes,
      lane,
      order: this.#order,
      link,
      process: other.process,
      deliver: () => {
        if (other.#isOpen) deliver();
      },
    });
  }

  /** A frame that stays unanswered ends a connection with idle links after one period, as in the real transport. */
  onSent(): void {
    if (this.#silence === undefined || this.#isNeeded) return;
    const used = [...this.channels].filter(({ isBackground }) => !isBackground);
    if (used.length === 0 || used.some(({ isActive }) => isActive)) return;
    this.#isNeeded = true;
    this.#silence.cancel();
    this.#silence = undefined;
    this.review();
  }

  onData(): void {
    this.#dataAtMs = this.process.scheduler.nowMs;
  }

  /** Sends the end of the connection to the other side, after all previous data. */
  sendEnd(reason: DisconnectReason): void {
    const { other } = this;
    this.transmit('both', END_BYTES, () => other.finish(reason));
  }

  /** Ends the connection at this side: ends its links and notifies the transport. */
  finish(reason: DisconnectReason): void {
    if (!this.#isOpen) return;
    this.vanish();
    const { trace } = this.process.scheduler;
    trace.text('end', reason);
    const end = this.#channelEnd(reason);
    for (const channel of [...this.channels]) channel.lost(end);
    this.channels.clear();
    this.endpoint.disconnected(this, reason);
  }

  /** Ends this side without notification, because its process is dead. */
  vanish(): void {
    this.#isOpen = false;
    this.#silence?.cancel();
    this.#loss?.cancel();
  }

  /**
   * Checks whether data from the other side can arrive, and starts or stops the timer for silence. Called after each relevant change, as
   * connections have no periodic events.
   */
  review(): void {
    if (!this.#isOpen) return;
    if (!this.#ignoresFrames) {
      this.#silence?.cancel();
      this.#silence = undefined;
      this.#silentPeriods = 0;
      this.#isNeeded = false;
      return;
    }
    if (this.#silence !== undefined) return;
    const { scheduler } = this.process;
    const periodMs = this.endpoint.silenceTimeoutMs;
    this.#isNeeded ||= scheduler.nowMs - this.#dataAtMs < PERIODS_AFTER_DATA * periodMs;
    const onPeriod = (): void => this.#onSilentPeriod();
    this.#silence = scheduler.at(scheduler.nowMs + periodMs, this.process, EventKind.silence, onPeriod);
  }

  /** Schedules the loss of the connection, and replaces an earlier schedule. */
  drawLoss(atMs: number | undefined): void {
    this.#loss?.cancel();
    this.#loss = undefined;
    if (atMs === undefined || !this.#isOpen) return;
    this.#loss = this.process.scheduler.at(atMs, this.process, EventKind.loss, () => this.connection.lose());
  }

  /** Whether heartbeats fail. They need both directions, so it is enough that one is blocked. */
  get #ignoresFrames(): boolean {
    const { other } = this;
    const isBlocked = this.route.path.blocked || other.route.path.blocked;
    return isBlocked || !other.process.isAlive || other.process.isStalled;
  }

  #onSilentPeriod(): void {
    this.#silence = undefined;
    const isActive = [...this.channels].some((channel) => channel.isActive);
    if (++this.#silentPeriods < UNUSED_PERIODS && !isActive && !this.#isNeeded) {
      this.review();
      return;
    }
    this.sendEnd('lost');
    this.finish('silent');
  }

  #channelEnd(reason: DisconnectReason): ChannelEnd {
    if (reason === 'silent') {
      return { kind: 'silent', reason: `nothing was received for ${this.endpoint.silenceTimeoutMs} ms` };
    }
    const why = reason === 'closed' ? 'the connection was closed' : 'the connection ended unexpectedly';
    return { kind: 'lost', reason: why };
  }
}
