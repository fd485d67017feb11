import { explainIsolation, listTicketRules, type PeerInfo, peerInfo } from '@mosaik/discovery';
import {
  Closable,
  ClosedError,
  createLog,
  createScope,
  createWatch,
  type FunctionId,
  InFlightSet,
  InvalidArgumentError,
  inTurns,
  type Log,
  type PeerId,
  type Scope,
  shortId,
  TurnBudget,
  type WaitOptions,
} from '@mosaik/primitives';
import { createLoopback } from '@mosaik/streams';
import type { Link } from '@mosaik/transport';
import { type CallBudgets, createBudgets } from './budgets.ts';
import { callerSettings } from './caller/arguments.ts';
import { createLines, type NodeLines } from './caller/call-lines.ts';
import type { CallerOptions } from './caller/caller.ts';
import { CallerNode } from './caller/caller-node.ts';
import { CallLinks } from './caller/links.ts';
import type { PendingCall } from './caller/pending-call.ts';
import { CallerChecks } from './caller/ticket-checks.ts';
import { whyCaller } from './caller/why.ts';
import { FunctionCode } from './codes.ts';
import { type AnyDefinition, isStreamed } from './definition.ts';
import type { Functions, FunctionsOptions, WaitingCalls } from './functions.ts';
import type { CallContext, Handler, HandlerOptions } from './handler/handler.ts';
import { HandlerNode, type RunCall } from './handler/handler-node.ts';
import { serveCalls } from './handler/serve.ts';
import { handlerSettings } from './handler/settings.ts';
import { FAILURES_PER_TURN, type Multiplexer } from './link/multiplexer.ts';
import { callProtocol } from './link/protocol.ts';
import { functionMetrics } from './metrics.ts';

const WAKES_PER_TURN = 1_024;

/** A peer needs two links. Further ones may open while the previous ones end. */
const LIMITS = { maxLinks: 4 } as const;
/** Maximum time for which a closing node waits until its callers have the last responses, in ms. */
const LAST_RESPONSES_MS = 1_000;

/** The handlers and callers of a node. */
export class FunctionsNode extends Closable implements Functions {
  readonly #options: FunctionsOptions;
  readonly #log: Log = createLog('functions');
  readonly #scope: Scope;
  readonly #handlers = new Map<FunctionId, HandlerNode>();
  /** Also contains the handlers that are closing, and wait for their running calls. */
  readonly #running = new Set<HandlerNode>();
  readonly #singleLinks: CallLinks;
  /** Links for calls with streams. Busy streams fill the buffers of a link with thousands of messages, for which other calls would wait. */
  readonly #streamLinks: CallLinks;
  readonly #pending = new InFlightSet<PendingCall>();
  readonly #served = new Set<Multiplexer>();
  readonly #aborts: TurnBudget;
  readonly #wakes: TurnBudget;
  readonly #budgets: CallBudgets;
  /** Changes with the catalog, and with the entry and the handlers of this node. */
  readonly #changes = createWatch(0);
  /** Counts these changes at once. `#changes` has the last count that its listeners know. */
  #version = 0;
  #isNotifyPending = false;
  /** The listeners of calls that wait for a handler, by their function. */
  readonly #callListeners = new Map<FunctionId, Set<() => void>>();
  readonly #callerChecks: CallerChecks;
  readonly #lines: NodeLines;
  #refusesCalls = false;

  constructor(options: FunctionsOptions) {
    super();
    const { transport, discovery } = options;
    this.#options = options;
    this.#aborts = new TurnBudget(transport.runtime, FAILURES_PER_TURN);
    this.#wakes = new TurnBudget(transport.runtime, WAKES_PER_TURN);
    this.#lines = createLines(transport.runtime);
    this.#budgets = createBudgets(transport.runtime);
    this.#scope = createScope({
      runtime: transport.runtime,
      name: 'functions',
      onError: (error, where) => this.#log.error('%s: %o', where, error),
    });
    this.#callerChecks = new CallerChecks({
      scope: this.#scope,
      create: (rules) => discovery.checkTickets(rules, () => this.#changed()),
      invalidate: () => this.#changed(),
    });
    const links = {
      scope: this.#scope,
      budgets: this.#budgets,
      open: (peer: PeerId, wait: WaitOptions) => this.#open(peer, wait),
      isKnown: (peer: PeerId) => this.#lookUp(peer) !== undefined,
      signedMe: () => discovery.signedMe,
    };
    this.#singleLinks = new CallLinks(links);
    this.#streamLinks = new CallLinks(links);
    const accepting = transport.accept(callProtocol, (link) => this.#serve(link), LIMITS);
    this.#scope.onClose(() => accepting[Symbol.dispose]());
    const onEntries = (): void => {
      this.#changed();
      for (const handler of this.#handlers.values()) handler.reviewCallers();
    };
    this.#scope.onClose(discovery.watch().subscribe(onEntries));
    this.#scope.onClose(discovery.watchMe().subscribe(onEntries));
  }

  get handlers(): readonly Handler[] {
    return [...this.#handlers.values()];
  }

  get waiting(): readonly WaitingCalls[] {
    const nowMs = this.#options.transport.runtime.now();
    const byName = new Map<string, WaitingCalls>();
    for (const { name, startedAtMs, obstacle } of this.#pending) {
      if (obstacle === undefined) continue;
      // The calls are in the order of their start.
      const first = byName.get(name) ?? { name, count: 0, waitMs: nowMs - startedAtMs, why: obstacle };
      byName.set(name, { ...first, count: first.count + 1 });
    }
    return [...byName.values()];
  }

  handler(
    definition: AnyDefinition,
    run: (request: never, context: CallContext) => unknown,
    options: HandlerOptions = {},
  ): Handler {
    const { id, name } = definition;
    this.#requireOpen();
    if (typeof run !== 'function') throw new InvalidArgumentError('run', 'must be a function', run);
    if (this.#handlers.has(id))
      throw new InvalidArgumentError('definition', 'must not have a handler on this node yet', `"${name}"`, {
        remedy: 'Close the existing handler first, or raise its maxConcurrent',
      });
    const settings = handlerSettings(options);
    const advertised = this.#options.discovery.advertise({ kind: 'function', id, name });
    const scope = this.#scope.child(`handler ${shortId(id)}`);
    const rules = [...definition.callersNeed, ...settings.ticketRules];
    const tickets = this.#options.discovery.checkTickets(rules, () => handler.reviewCallers());
    scope.onClose(() => tickets[Symbol.dispose]());
    const handler: HandlerNode = new HandlerNode({
      definition,
      run: run as RunCall,
      settings,
      tickets,
      lookUp: (peer) => this.#lookUp(peer),
      hasOtherHandlers: () => this.#handlersOf(id).length > 1,
      scope,
      budgets: this.#budgets,
      log: this.#log,
      metrics: functionMetrics(this.#options.transport.metrics, name),
      withdraw: () => {
        advertised[Symbol.dispose]();
        this.#handlers.delete(id);
        this.#handlersChanged(id);
      },
    });
    this.#handlers.set(id, handler);
    this.#running.add(handler);
    scope.onClose(() => void this.#running.delete(handler));
    this.#handlersChanged(id);
    return handler;
  }

  caller(definition: AnyDefinition, options: CallerOptions = {}): never {
    this.#requireOpen();
    const settings = callerSettings(options, definition);
    const rules = listTicketRules('ticketRules', definition.handlersNeed, settings.ticketRules);
    const tickets = this.#callerChecks.of(rules);
    const hasStream = isStreamed(definition, 'request') || isStreamed(definition, 'response');
    const node = new CallerNode({
      definition,
      settings,
      tickets,
      scope: this.#scope,
      isClosed: () => this.#refusesCalls,
      links: hasStream ? this.#streamLinks : this.#singleLinks,
      // Streams can be idle for hours, and would keep single calls away from their handler.
      inFlight: (peer) =>
        this.#singleLinks.inFlight(peer) + (hasStream ? this.#streamLinks.inFlight(peer) : 0),
      metrics: functionMetrics(this.#options.transport.metrics, definition.name),
      handlers: () => this.#handlersOf(definition.id),
      changes: this.#changes,
      version: () => this.#version,
      awaitHandlers: (listener) => this.#awaitHandlers(definition.id, listener),
      pending: this.#pending,
      aborts: this.#aborts,
      wakes: this.#wakes,
      lines: this.#lines,
      pendingDiscovery: () => pendingDiscovery(this.#options.discovery),
      budgets: this.#budgets,
    });
    const call = isStreamed(definition, 'response') ? node.stream.bind(node) : node.call.bind(node);
    return Object.assign(call, {
      id: definition.id,
      when: () => ({ available: () => node.available }),
      why: () => whyCaller(node, explainIsolation(this.#options.discovery.stats)),
    }) as unknown as never;
  }

  protected override async onClose(): Promise<void> {
    // The running calls of the handlers may need other functions until they have ended.
    await inTurns(this.#scope.runtime, this.#running, (handler) => handler.close());
    await this.#refuseRest();
    this.#refusesCalls = true;
    const closed = new ClosedError('the functions of this node are closed');
    await inTurns(this.#scope.runtime, this.#pending, (call) => call.abort(closed), {
      perTurn: FAILURES_PER_TURN,
    });
    await this.#scope.close();
    this.#changes.close();
  }

  /** Refuses the calls that are unread or still on their way. Otherwise their callers could not know that they may repeat them. */
  async #refuseRest(): Promise<void> {
    const limit = new AbortController();
    const timer = this.#scope.after(LAST_RESPONSES_MS, () => limit.abort());
    await Promise.allSettled(
      Array.from(this.#served, (served) => served.refuseRest({ signal: limit.signal })),
    );
    timer.cancel();
  }

  #handlersOf(id: FunctionId): readonly PeerInfo[] {
    const others = this.#options.discovery.catalog.handlersOf(id);
    return this.#handlers.has(id) ? [...others, this.#self()] : others;
  }

  #serve(link: Link<Uint8Array>): Promise<void> {
    const { transport, discovery } = this.#options;
    if (this.isClosing) return link.close(FunctionCode.Closing, 'the handler is closing');
    link.setIdle(true);
    return serveCalls(link, {
      runtime: transport.runtime,
      budgets: this.#budgets,
      served: this.#served,
      // The handlers of a closing node end over several turns.
      find: (id) => (this.isClosing ? undefined : this.#handlers.get(id)),
      // An entry that is not newer than the known one is refused before its signature is checked.
      introduce: (entry, peer) =>
        discovery.feed(entry, peer).then(
          () => {},
          () => {},
        ),
      lookUp: (peer) => this.#lookUp(peer),
    });
  }

  async #open(peer: PeerId, options: WaitOptions): Promise<Link<Uint8Array>> {
    const { transport } = this.#options;
    const { peerId, network } = transport.local;
    if (peer !== peerId) {
      const link = await transport.open(peer, callProtocol, options);
      // Between calls and during long ones, discovery notices a failed peer.
      link.setIdle(true);
      return link;
    }
    const { runtime } = transport;
    const { outbound, inbound } = createLoopback({ peer, network, runtime, protocol: callProtocol });
    this.#scope.spawn('own calls', () => this.#serve(inbound));
    return outbound;
  }

  #lookUp(peer: PeerId): PeerInfo | undefined {
    const { transport, discovery } = this.#options;
    return peer === transport.local.peerId ? this.#self() : discovery.catalog.get(peer);
  }

  #self(): PeerInfo {
    return peerInfo(this.#options.discovery.me, 0);
  }

  #changed(): void {
    this.#version++;
    this.#notify();
  }

  /** Wakes the calls of one function at once, and all other listeners after this turn. Otherwise each handler of a loop would wake all of them. */
  #handlersChanged(id: FunctionId): void {
    this.#version++;
    const listeners = this.#callListeners.get(id) ?? new Set();
    for (const listener of [...listeners]) if (listeners.has(listener)) listener();
    if (this.#isNotifyPending) return;
    this.#isNotifyPending = true;
    this.#scope.runtime.yieldTo(() => {
      this.#isNotifyPending = false;
      this.#notify();
    });
  }

  /** Calls `listener` after each change, and at once if the handler of this function on this node has changed. */
  #awaitHandlers(id: FunctionId, listener: () => void): () => void {
    const listeners = this.#callListeners.get(id) ?? new Set();
    this.#callListeners.set(id, listeners.add(listener));
    const unsubscribe = this.#changes.subscribe(listener);
    return () => {
      unsubscribe();
      if (listeners.delete(listener) && listeners.size === 0) this.#callListeners.delete(id);
    };
  }

  #notify(): void {
    if (!this.#changes.isClosed) this.#changes.set(this.#version);
  }

  #requireOpen(): void {
    if (this.isClosing) throw new ClosedError('the functions of this node are closed');
  }
}

function pendingDiscovery({
  pendingAnnouncement,
  pendingCatalog,
}: FunctionsOptions['discovery']): Promise<void> | undefined {
  return pendingCatalog?.then(() => pendingAnnouncement) ?? pendingAnnouncement;
}
