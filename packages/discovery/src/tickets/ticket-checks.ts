import {
  Alarm,
  createLog,
  ITEMS_PER_TURN,
  type PeerId,
  type Scope,
  safeListener,
  TokenBuckets,
  TurnBudget,
} from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { PeerInfo } from '../catalog/peer-info.ts';
import { TicketAnswers } from './answers.ts';
import { PeerTicketCheck, type TicketCheck } from './check.ts';
import type { TicketRules } from './rules.ts';

const log = createLog('discovery:tickets');

/** Maximum time between two looks at the wall clock, in ms. It may jump while a timer runs, and access must end within a second. */
const LOOK_EVERY_MS = 900;

/** Limits how often asynchronous answers notify the checks. Each notification makes their owners review all of their peers. */
const NOTIFICATIONS = { burst: 8, perSecond: 10 };

interface TicketChecksOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly wallNow: () => number;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
}

/** Creates the ticket checks of a node. Checks with the same rules share their answers, and all checks share one timer. */
export class TicketChecks {
  readonly #options: TicketChecksOptions;
  readonly #answers = new WeakMap<TicketRules, TicketAnswers>();
  readonly #checks = new Set<PeerTicketCheck>();
  readonly #failed: { add(value: number): void };
  /** The checks have their own budget, so that busy groups do not delay the end of a peer's access. */
  readonly #budget: TurnBudget;
  readonly #reviews: TurnBudget;
  readonly #due: (() => void)[] = [];
  readonly #alarm: Alarm;
  /** Shared by all callers without rules, because it never changes. */
  #withoutRules: TicketCheck | undefined;
  /** Earliest time at which the result of a check may change, by the wall clock. */
  #wakesAtMs = Number.POSITIVE_INFINITY;
  /** Last reading of the wall clock, to notice that it was set back. */
  #latestMs = 0;

  constructor(options: TicketChecksOptions) {
    this.#options = options;
    this.#alarm = new Alarm(options.scope, (nowMs) => this.#onAlarm(nowMs));
    this.#budget = new TurnBudget(options.scope.runtime);
    this.#reviews = new TurnBudget(options.scope.runtime, ITEMS_PER_TURN);
    this.#failed = options.transport.metrics.counter('mosaik.tickets.failed', {
      description: 'Ticket checks that threw an error or took too long',
    });
    // The rules may live longer than this node.
    options.scope.onClose(() => {
      for (const check of this.#checks) check[Symbol.dispose]();
    });
  }

  create(rules: readonly TicketRules[], onChange: () => void): TicketCheck {
    if (rules.length > 0) return this.#create(rules, onChange);
    this.#withoutRules ??= this.#create([], () => {});
    return this.#withoutRules;
  }

  #create(rules: readonly TicketRules[], onChange: () => void): TicketCheck {
    const all = rules.map((one) => ({ rules: one, answers: this.#answersOf(one) }));
    const check: PeerTicketCheck = new PeerTicketCheck({
      ...this.#options,
      all,
      soon: (work) => this.#soon(work),
      reviews: this.#reviews,
      wakeAt: (atMs) => this.#wakeAt(atMs),
      onChange: safeListener(onChange),
      onDisposed: () => {
        this.#checks.delete(check);
        if (this.#checks.size === 0) this.#wakesAtMs = Number.POSITIVE_INFINITY;
        for (const unsubscribe of unsubscribes) unsubscribe?.();
      },
    });
    const unsubscribes = rules.map(({ rechecks }) => rechecks?.subscribe(() => check.rechecked()));
    if (check.isNeeded) this.#checks.add(check);
    return check;
  }

  #soon(work: () => void): void {
    if (this.#due.push(work) > 1) return;
    this.#options.scope.runtime.yieldTo(
      () => void this.#budget.forEach(this.#due.splice(0), (each) => each()),
    );
  }

  #wakeAt(atMs: number): void {
    if (atMs >= this.#wakesAtMs) return;
    this.#latestMs = Math.max(this.#latestMs, this.#options.wallNow());
    this.#wakesAtMs = atMs;
    this.#alarm.runBy(this.#nextLookMs(this.#options.scope.runtime.now()));
  }

  #onAlarm(nowMs: number): number {
    const wallMs = this.#options.wallNow();
    if (wallMs < this.#latestMs) for (const check of this.#checks) check.changed();
    this.#latestMs = wallMs;
    if (this.#wakesAtMs <= wallMs) {
      this.#wakesAtMs = Number.POSITIVE_INFINITY;
      for (const check of this.#checks) check.woken(wallMs);
    }
    return this.#nextLookMs(nowMs);
  }

  /** Returns the monotonic time at which the wall clock has to be read again. */
  #nextLookMs(nowMs: number): number {
    const restMs = this.#wakesAtMs - this.#options.wallNow();
    return restMs === Number.POSITIVE_INFINITY ? restMs : nowMs + Math.min(restMs, LOOK_EVERY_MS);
  }

  /** Returns a function that notifies the checks that use these rules, at once or within 100 ms. */
  #notifierOf(rules: TicketRules): () => void {
    const { scope } = this.#options;
    const notifications = new TokenBuckets<void>(scope.runtime, NOTIFICATIONS);
    let isDelayed = false;
    const notify = (): void => {
      isDelayed = false;
      notifications.take();
      for (const check of this.#checks) if (check.uses(rules)) check.changed();
    };
    return () => {
      if (isDelayed || scope.isClosing) return;
      isDelayed = !notifications.has();
      if (isDelayed) scope.after(1_000 / NOTIFICATIONS.perSecond, notify);
      else notify();
    };
  }

  #answersOf(rules: TicketRules): TicketAnswers {
    const { scope, transport, wallNow } = this.#options;
    const known = this.#answers.get(rules);
    if (known !== undefined) return known;
    const answers = new TicketAnswers(rules, {
      scope,
      transport,
      wallNow,
      onChange: this.#notifierOf(rules),
      onError: (error) => {
        this.#failed.add(1);
        log.alert('%s', error.message);
      },
    });
    this.#answers.set(rules, answers);
    return answers;
  }
}
