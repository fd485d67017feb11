import { createLog, type PeerId, type Scope, safeListener } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import type { PeerInfo } from '../catalog/peer-info.ts';
import { TicketAnswers } from './answers.ts';
import { PeerTicketCheck, type TicketCheck } from './check.ts';
import type { TicketRules } from './rules.ts';

const log = createLog('discovery:tickets');

interface TicketChecksOptions {
  readonly scope: Scope;
  readonly transport: Transport;
  readonly wallNow: () => number;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
}

/** Creates the ticket checks of a node. Checks with the same rules share their answers. */
export class TicketChecks {
  readonly #options: TicketChecksOptions;
  readonly #answers = new WeakMap<TicketRules, TicketAnswers>();
  readonly #checks = new Set<PeerTicketCheck>();
  readonly #failed: { add(value: number): void };

  constructor(options: TicketChecksOptions) {
    this.#options = options;
    this.#failed = options.transport.metrics.counter('mosaik.tickets.failed', {
      description: 'Ticket checks that threw an error or took too long',
    });
    // The rules may live longer than this node.
    options.scope.onClose(() => {
      for (const check of this.#checks) check[Symbol.dispose]();
    });
  }

  create(rules: readonly TicketRules[], onChange: () => void): TicketCheck {
    const all = rules.map((one) => ({ rules: one, answers: this.#answersOf(one) }));
    const check: PeerTicketCheck = new PeerTicketCheck({
      ...this.#options,
      all,
      onChange: safeListener(onChange),
      onDisposed: () => {
        this.#checks.delete(check);
        for (const unsubscribe of unsubscribes) unsubscribe?.();
      },
    });
    const unsubscribes = rules.map(({ rechecks }) => rechecks?.subscribe(() => check.rechecked()));
    if (check.isNeeded) this.#checks.add(check);
    return check;
  }

  #answersOf(rules: TicketRules): TicketAnswers {
    const { scope, transport, wallNow } = this.#options;
    const known = this.#answers.get(rules);
    if (known !== undefined) return known;
    const answers = new TicketAnswers(rules, {
      scope,
      transport,
      wallNow,
      onChange: () => {
        for (const check of this.#checks) if (check.uses(rules)) check.changed();
      },
      onError: (error) => {
        this.#failed.add(1);
        log.alert('%s', error.message);
      },
    });
    this.#answers.set(rules, answers);
    return answers;
  }
}
