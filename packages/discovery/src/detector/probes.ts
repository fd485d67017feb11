import { ClosedError, type PeerId, type Scope, SingleFlight, waitFor, withTimeout } from '@mosaik/primitives';
import type { Link, Transport } from '@mosaik/transport';
import type { Clocks } from '../catalog/clocks.ts';
import type { Detector } from './contract.ts';
import { type ProbeMessage, probeProtocol } from './probe-protocol.ts';

/** Maximum number of simultaneous probes on behalf of other nodes. Further requests are not answered. */
const MAX_PROBES_FOR_OTHERS = 64;
/** Time limit of a probe that only reads a clock, in ms. */
const COMPARISON_MS = 10_000;

interface Waiting {
  /** Number of watched neighbours that the question announced. */
  readonly watched: number;
  readonly sentAtMs: number;
  /** Value of {@link Clocks.ownMs} when the question was sent. */
  readonly ownMs: number;
  readonly resolve: (isAlive: boolean) => void;
  readonly reject: (error: Error) => void;
}

interface Prober {
  readonly link: Link<ProbeMessage>;
  readonly waiting: Map<number, Waiting>;
}

/** The optional fields of a question. */
type Subject = Partial<Pick<Extract<ProbeMessage, { kind: 'ask' }>, 'target' | 'requester'>>;

interface ProbesOptions {
  readonly transport: Transport;
  readonly scope: Scope;
  /** Records the wall clocks of the peers that exchange probes with this node. */
  readonly clocks: Clocks;
  /** Time limit of a probe on behalf of another node, in ms. */
  readonly timeoutMs: number;
  /** The part of the failure detector that agrees with neighbours on who watches whom, and limits dials. */
  readonly detector: () => Pick<Detector, 'watchedWith' | 'onPing' | 'onAnswer' | 'takeDial'>;
  /** Called when a connection was made only to probe a peer on behalf of another node. */
  readonly onUnneeded: (peer: PeerId) => void;
  /** Called when a peer closes its connection to this node but still runs. */
  readonly onPrune: (peer: PeerId) => void;
}

/**
 * Sends and answers probes. Each node sends its probes on a link of its own, and the other node answers on the same link. The link is
 * opened when it is first needed, and stays open as long as the connection.
 */
export class Probes {
  readonly #transport: Transport;
  readonly #scope: Scope;
  /** The open links for probes by this node. */
  readonly #probers = new Map<PeerId, Prober>();
  /** The open links for probes by other nodes. */
  readonly #served = new Map<PeerId, Link<ProbeMessage>>();
  readonly #opening = new SingleFlight<Prober>();
  readonly #options: ProbesOptions;
  #sequence = 0;
  #forOthers = 0;

  constructor(options: ProbesOptions) {
    this.#transport = options.transport;
    this.#scope = options.scope;
    this.#options = options;
  }

  start(): void {
    const accepted = this.#transport.accept(probeProtocol, (link) => this.#serve(link));
    this.#scope.onClose(() => accepted[Symbol.dispose]());
    this.#scope.signal.addEventListener('abort', () => {
      for (const { link } of this.#probers.values()) void link.close();
    });
  }

  /** Probes a peer, and connects to it if necessary. Resolves when it has answered. */
  async ping(peer: PeerId, signal: AbortSignal): Promise<void> {
    await this.#ask(await this.#proberTo(peer, signal), {}, signal);
  }

  /** Probes a connected peer in the background to read its clock, unless a probe is pending. */
  compareClocks(peer: PeerId): void {
    const isPending = (this.#probers.get(peer)?.waiting.size ?? 0) > 0;
    if (isPending || !this.#transport.connections.value.has(peer)) return;
    const { runtime } = this.#scope;
    this.#scope.spawn('clock comparison', async (signal) => {
      const limits = { what: 'comparing clocks', timeoutMs: COMPARISON_MS, signal };
      await withTimeout(runtime, limits, (until) => this.ping(peer, until)).catch(() => {});
    });
  }

  /** Asks `helper` to probe `target`. Resolves with whether the target has answered. */
  async pingThrough(helper: PeerId, target: PeerId, signal: AbortSignal): Promise<boolean> {
    return this.#ask(await this.#proberTo(helper, signal), { target }, signal);
  }

  /** Closes a connection that is not needed, and informs the peer that this is no failure. */
  async prune(peer: PeerId): Promise<void> {
    // This node may never have probed a peer that has dialled it.
    const link = this.#probers.get(peer)?.link ?? this.#served.get(peer);
    // A peer that does not read must not keep its connection.
    if (link !== undefined && link.end === undefined) link.trySend({ kind: 'prune' });
    await this.#transport.disconnect(peer);
  }

  /** Returns the link to a peer, which all callers share. */
  async #proberTo(peer: PeerId, signal: AbortSignal): Promise<Prober> {
    return this.#probers.get(peer) ?? this.#opening.run(peer, { signal }, (until) => this.#open(peer, until));
  }

  async #open(peer: PeerId, signal: AbortSignal): Promise<Prober> {
    const link = await this.#transport.open(peer, probeProtocol, { signal });
    const prober: Prober = { link, waiting: new Map() };
    this.#probers.set(peer, prober);
    this.#scope.spawn('probe answers', () => this.#listen(peer, prober));
    return prober;
  }

  async #listen(peer: PeerId, { link, waiting }: Prober): Promise<void> {
    for (let message = await next(link); message; message = await next(link)) {
      if (message.kind === 'prune') this.#options.onPrune(peer);
      if (message.kind !== 'answer') continue;
      const { clocks } = this.#options;
      const answered = waiting.get(message.sequence);
      const delayMs = this.#scope.runtime.now() - (answered?.sentAtMs ?? Number.NEGATIVE_INFINITY);
      const mayBeLate =
        clocks.seemsSetBack(peer, message.wallMs) && !clocks.seemsSetBack(peer, message.wallMs + delayMs);
      if (!mayBeLate) clocks.read(peer, message.wallMs, answered?.ownMs);
      if (answered === undefined) continue;
      this.#options.detector().onAnswer(peer, answered.watched, message.watched);
      answered.resolve(message.isAlive);
    }
    this.#probers.delete(peer);
    void link.close();
    for (const { reject } of [...waiting.values()])
      reject(new ClosedError('the link of the probe has ended'));
  }

  #ask({ link, waiting }: Prober, { target, requester }: Subject, signal: AbortSignal): Promise<boolean> {
    const sequence = ++this.#sequence;
    const watched = target === undefined ? this.#options.detector().watchedWith(link.peer) : 0;
    return waitFor<boolean>('probing', signal, (resolve, reject) => {
      const { wallMs, ownMs } = this.#options.clocks;
      waiting.set(sequence, { watched, sentAtMs: this.#scope.runtime.now(), ownMs, resolve, reject });
      link.send({ kind: 'ask', sequence, target, wallMs, watched, requester }).catch(reject);
      return () => void waiting.delete(sequence);
    });
  }

  async #serve(link: Link<ProbeMessage>): Promise<void> {
    const { signal } = this.#scope;
    this.#served.set(link.peer, link);
    void link.ended.then(() => {
      if (this.#served.get(link.peer) === link) this.#served.delete(link.peer);
    });
    for (let message = await next(link); message && !signal.aborted; message = await next(link)) {
      if (message.kind === 'prune') this.#options.onPrune(link.peer);
      if (message.kind === 'ask') await this.#answer(link, message);
    }
  }

  async #answer(
    link: Link<ProbeMessage>,
    { sequence, target, wallMs, watched, requester }: Extract<ProbeMessage, { kind: 'ask' }>,
  ): Promise<void> {
    const { clocks, detector } = this.#options;
    if (clocks.seemsSetBack(link.peer, wallMs)) this.compareClocks(link.peer);
    else clocks.read(link.peer, wallMs);
    if (requester !== undefined) this.#checkConnection(requester);
    const ownWatched = detector().onPing(link.peer, watched);
    if (target === undefined)
      await link.send({
        kind: 'answer',
        sequence,
        isAlive: true,
        wallMs: clocks.wallMs,
        watched: ownWatched,
      });
    else this.#probeFor(link, sequence, target);
  }

  #probeFor(link: Link<ProbeMessage>, sequence: number, target: PeerId): void {
    const answer = (isAlive: boolean): void => {
      if (link.end === undefined)
        link.trySend({ kind: 'answer', sequence, isAlive, wallMs: this.#options.clocks.wallMs, watched: 0 });
    };
    const wasConnected = this.#transport.connections.value.has(target);
    if (!wasConnected && !this.#options.detector().takeDial()) {
      answer(false);
      return;
    }
    this.#askForOther(target, { requester: link.peer }, (isAlive) => {
      answer(isAlive);
      if (isAlive && !wasConnected) this.#options.onUnneeded(target);
    });
  }

  /**
   * Probes a neighbour that could not reach this node directly. If their connection is dead, the probe stays unanswered and the transport
   * ends the connection. A consumer that only waits for data would otherwise notice this much later.
   */
  #checkConnection(peer: PeerId): void {
    if (this.#transport.connections.value.has(peer)) this.#askForOther(peer, {}, () => {});
  }

  #askForOther(peer: PeerId, subject: Subject, onResult: (isAlive: boolean) => void): void {
    // No reply leaves the requester without information. A negative reply would count against the target.
    if (this.#forOthers >= MAX_PROBES_FOR_OTHERS || this.#scope.isClosing) return;
    this.#forOthers++;
    this.#scope.spawn('probe for another', async (signal) => {
      const options = { what: 'probing for another', timeoutMs: this.#options.timeoutMs, signal };
      const isAlive = await withTimeout(this.#scope.runtime, options, async (until) =>
        this.#ask(await this.#proberTo(peer, until), subject, until),
      ).catch(() => false);
      this.#forOthers--;
      onResult(isAlive);
    });
  }
}

/**
 * Returns the next message, or undefined when the link has ended for any reason. It takes no signal, because a listener for each message would cost
 * more than the message.
 */
function next(link: Link<ProbeMessage>): Promise<ProbeMessage | undefined> {
  return link.receive().catch(() => undefined);
}
