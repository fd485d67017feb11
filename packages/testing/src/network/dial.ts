import { type PeerId, shortId, type WaitOptions, waitFor } from '@mosaik/primitives';
import {
  NotAdmittedError,
  PeerUnreachableError,
  type UnreachableReason,
  WrongPeerError,
} from '@mosaik/transport';
import { EventKind } from '../clock/event-kind.ts';
import type { Process } from '../world/process.ts';
import type { SimAddress } from './address.ts';
import type { ConnectionSide, Endpoint, Machine } from './connection.ts';
import type { ArrivalOrder, Line } from './route.ts';

/** The parts of a network that a dial needs. */
export interface DialContext {
  /** The process of the world itself. It represents the kernels of machines. */
  readonly kernel: Process;
  /** Whether a relay forwards the packets, so that hosts are reached that accept no connections. */
  readonly isRelayed: boolean;
  machine(name: string): Machine | undefined;
  route(from: Machine, to: Machine): Line;
  establish(dialer: Endpoint, acceptor: Endpoint): ConnectionSide;
}

/** Options of {@link dial}. */
export interface DialTarget extends WaitOptions {
  readonly address: SimAddress;
  /** The address as the user wrote it, for error messages. */
  readonly text: string;
  readonly timeoutMs: number;
}

const HANDSHAKE_BYTES = 200;

/**
 * Dials an address. Both sides are connected after one and a half round trips. A machine that has no power, is behind a partition, or is not
 * reachable does not answer, so the dial fails after its timeout. A machine on which no program listens refuses after one round trip.
 */
export function dial(context: DialContext, self: Endpoint, target: DialTarget): Promise<ConnectionSide> {
  const machine = context.machine(target.address.host);
  if (machine === undefined) return Promise.reject(unreachable(target, 'no host has this name'));
  return waitFor<ConnectionSide>(`dialling ${target.text}`, target.signal, (resolve, reject) => {
    const handshake = new DialHandshake(context, self, { machine, target, resolve, reject });
    handshake.start();
    return () => handshake.stop();
  });
}

interface DialHandshakeOptions {
  readonly machine: Machine;
  readonly target: DialTarget;
  readonly resolve: (side: ConnectionSide) => void;
  readonly reject: (error: Error) => void;
}

/** One attempt to connect. Each method runs at the place where its packet has arrived. */
class DialHandshake {
  readonly #context: DialContext;
  readonly #self: Endpoint;
  readonly #options: DialHandshakeOptions;
  readonly #there: Line;
  readonly #back: Line;
  readonly #order: ArrivalOrder = { controlMs: 0, bulkMs: 0 };
  /** Time after which the packets of this attempt are ignored. */
  #endsAtMs = Number.POSITIVE_INFINITY;
  #isAnswered = false;
  #cancelTimeout: () => void = () => undefined;

  constructor(context: DialContext, self: Endpoint, options: DialHandshakeOptions) {
    this.#context = context;
    this.#self = self;
    this.#options = options;
    this.#there = context.route(self.machine, options.machine);
    this.#back = context.route(options.machine, self.machine);
  }

  start(): void {
    const { target } = this.#options;
    const { runtime } = this.#self.process;
    this.#endsAtMs = runtime.now() + target.timeoutMs;
    const timer = runtime.setTimer(target.timeoutMs, () =>
      this.#fail(`no answer within ${target.timeoutMs} ms`),
    );
    this.#cancelTimeout = () => timer.cancel();
    this.#transmit(this.#there, this.#context.kernel, () => this.#atMachine());
  }

  /** Called when the attempt is decided or the caller has stopped waiting. As with real sockets, an answered handshake outlasts its caller. */
  stop(): void {
    if (!this.#isAnswered || this.#options.target.signal?.aborted !== true)
      this.#endsAtMs = Number.NEGATIVE_INFINITY;
    this.#cancelTimeout();
  }

  get #isOver(): boolean {
    return this.#self.process.runtime.now() > this.#endsAtMs;
  }

  #transmit(route: Line, process: Process, deliver: () => void): void {
    route.transmit({
      bytes: HANDSHAKE_BYTES,
      lane: 'control',
      order: this.#order,
      process,
      deliver: () => {
        if (!this.#isOver) deliver();
      },
    });
  }

  #atMachine(): void {
    const { machine, target } = this.#options;
    if (!machine.isPowered || !(machine.isReachable || this.#context.isRelayed)) return;
    const listener = machine.listeners.get(target.address.port);
    if (listener === undefined || this.#there.path.refused) {
      this.#transmit(this.#back, this.#self.process, () => this.#fail('connection refused', 'refused'));
      return;
    }
    const { scheduler } = listener.process;
    scheduler.soon(listener.process, EventKind.dial, () => {
      this.#transmit(this.#back, this.#self.process, () => this.#onAnswer(listener));
    });
  }

  #onAnswer(listener: Endpoint): void {
    this.#isAnswered = true;
    const refusal = this.#refusal(listener);
    if (refusal) this.#options.reject(refusal);
    else void this.#admit(this.#self, listener, () => this.#confirm(listener));
  }

  #confirm(listener: Endpoint): void {
    this.#transmit(this.#there, listener.process, () => {
      void this.#admit(listener, this.#self, () => this.#onConfirmed(listener));
    });
  }

  /** Checks the pass of the other side. A side that refuses closes the connection without sending a reason. */
  async #admit(self: Endpoint, other: Endpoint, proceed: () => void): Promise<void> {
    if (!self.membership.isRequired) return proceed();
    const problem = await self.membership.admit(other.peerId, other.membership.own.value?.bytes);
    if (this.#isOver || !self.process.isAlive) return;
    if (problem === undefined) return proceed();
    const { text } = this.#options.target;
    if (self === this.#self) this.#options.reject(new NotAdmittedError(text, { problem: problem.text }));
    else this.#transmit(this.#back, this.#self.process, () => this.#onRefused());
  }

  #onRefused(): void {
    const problem = this.#self.membership.ownProblem?.text;
    this.#options.reject(new NotAdmittedError(this.#options.target.text, { problem }));
  }

  /** Returns why the dialling side refuses the listener, if it does. */
  #refusal(listener: Endpoint): Error | undefined {
    const { target } = this.#options;
    const { peer } = target.address;
    if (peer !== undefined && peer !== listener.peerId) return new WrongPeerError(target.text);
    if (listener.peerId === this.#self.peerId)
      return unreachable(target, 'this is the address of this node', 'self');
    const areOfOneNetwork = listener.networkKeys.some((key) => this.#self.networkKeys.includes(key));
    return areOfOneNetwork ? undefined : new NotAdmittedError(target.text);
  }

  #onConfirmed(listener: Endpoint): void {
    const self = this.#self;
    if (!self.process.isAlive || !self.isOpen || !listener.isOpen) return;
    const side = openSide(listener, self) ?? this.#context.establish(self, listener);
    self.process.scheduler.soon(self.process, EventKind.dial, () => {
      if (side.isOpen) this.#options.resolve(side);
      else this.#fail('the connection was lost at once');
    });
  }

  #fail(why: string, reason?: UnreachableReason): void {
    this.#options.reject(unreachable(this.#options.target, why, reason));
  }
}

/** Returns the dialler's side of an existing connection, which exists if both have dialled each other at once. */
function openSide(listener: Endpoint, dialer: Endpoint): ConnectionSide | undefined {
  const theirs = listener.sideTo(dialer.peerId);
  const own = dialer.sideTo(listener.peerId) ?? theirs?.other;
  const isWhole =
    own?.isOpen && own.other.isOpen && own.endpoint === dialer && own.other.endpoint === listener;
  return isWhole ? own : undefined;
}

function unreachable(target: DialTarget, why: string, reason?: UnreachableReason): PeerUnreachableError {
  return new PeerUnreachableError(nameOf(target.address.peer, target.text), [target.text], {
    cause: new Error(why),
    reason,
  });
}

function nameOf(peer: PeerId | undefined, text: string): string {
  return peer === undefined ? text : shortId(peer);
}
