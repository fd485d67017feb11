import {
  AbortedError,
  abortable,
  InFlightSet,
  InvalidArgumentError,
  onAbort,
  requireWaitOptions,
  TurnBudget,
  throwIfAborted,
  toError,
  type WaitOptions,
} from '@mosaik/primitives';
import { GroupOverloadedError } from './errors.ts';
import type { Consistency, Queried } from './group.ts';
import type { Components } from './member/incarnation/log-incarnation.ts';
import type { Member } from './member/member.ts';

/** Number of strong queries that are rejected in one turn of the event loop. Each takes about 15 µs. */
const REJECTIONS_PER_TURN = 1_024;

interface Request extends WaitOptions {
  readonly query: unknown;
  readonly consistency: Consistency;
}

/** Answers the queries of a member. Those that have waited together are spread over several turns of the event loop. */
export class Queries {
  readonly #member: Member;
  readonly #requireOpen: () => void;
  /** Returns the error for waiting queries once the member has ended. */
  readonly #end: () => Error | undefined;
  /** Number of strong queries that are not answered yet. */
  #strong = 0;
  /** Number of failed strong queries that wait for their rejection. They do not count towards the limit. */
  #failed = 0;
  readonly #rejections: TurnBudget;
  /** Rejects each strong query that waits for the leader. */
  readonly #unconfirmed = new InFlightSet<(errorOf: () => Error) => void>();
  /** Resolves when the last query that waits for a later turn may continue. Only the first one waits with those of other groups. */
  readonly #lines: Record<Consistency, Promise<void> | undefined> = { weak: undefined, strong: undefined };

  constructor(member: Member, requireOpen: () => void, end: () => Error | undefined) {
    this.#end = end;
    this.#member = member;
    this.#requireOpen = requireOpen;
    this.#rejections = new TurnBudget(member.runtime, REJECTIONS_PER_TURN);
    member.changes.subscribe(() => this.#rejectIfClosed());
  }

  async run(query: unknown, consistency: Consistency, options: WaitOptions = {}): Promise<Queried<unknown>> {
    this.#requireOpen();
    if (consistency !== 'weak' && consistency !== 'strong')
      throw new InvalidArgumentError('consistency', 'must be "weak" or "strong"', consistency);
    requireWaitOptions(options);
    const { signal } = options;
    throwIfAborted(signal, `a ${consistency} query`);
    const { startup, works, settings } = this.#member;
    if (consistency === 'weak') {
      if (startup.isReadable && works?.applier.isMidEntry === false) {
        const answer = this.#evaluate(works.applier, query);
        // Loops of weak queries would otherwise never let other events run.
        const hasTime = this.#member.options.querying.pause === undefined;
        return hasTime ? answer : this.#untilTurn('weak').then(() => answer);
      }
      return await this.#answerAfter(
        () => this.#until('this member has a state to show', () => startup.isReadable, options),
        { query, consistency, signal },
      );
    }
    const pending = this.#strong - this.#failed;
    if (pending >= settings.maxPendingCommands)
      throw new GroupOverloadedError(`${pending} strong queries are already pending (maxPendingCommands)`);
    this.#strong++;
    try {
      return await this.#answerAfter(() => this.#untilFresh(signal), { query, consistency, signal });
    } finally {
      this.#strong--;
    }
  }

  /** A later state of the same log is as good as the one for which `ready` has waited. That of a replaced log may be older. */
  async #answerAfter(ready: () => Promise<void>, request: Request): Promise<Queried<unknown>> {
    while (true) {
      await ready();
      const { works } = this.#member;
      const answer = works && (await this.#answer(works, request));
      if (answer !== undefined) return answer;
      this.#requireOpen();
    }
  }

  /** Answers between two entries, in a turn that has time left. Returns undefined if the log is replaced before that. */
  async #answer({ applier, replica }: Components, request: Request): Promise<Queried<unknown> | undefined> {
    const member = this.#member;
    const { querying } = member.options;
    const isCurrent = (): boolean => member.works?.applier === applier;
    const { query, consistency, signal } = request;
    let waits = 0;
    // A query that has passed its line keeps its place if another one takes the rest of the turn.
    let isFirst = false;
    try {
      while (isCurrent()) {
        if (applier.isMidEntry) {
          waits++;
          replica.waitingQueries++;
          await this.#until('an entry is applied', () => !(isCurrent() && applier.isMidEntry), { signal });
          isFirst = false;
        } else if (querying.pause === undefined) return this.#evaluate(applier, query);
        else {
          await abortable(isFirst ? querying.pause : this.#untilTurn(consistency), 'a query', { signal });
          isFirst = true;
        }
        throwIfAborted(signal, 'a query');
        // The state of a failed member must not be used.
        const end = this.#end();
        if (end !== undefined) throw end;
      }
      return undefined;
    } finally {
      replica.waitingQueries -= waits;
    }
  }

  #evaluate(applier: Components['applier'], query: unknown): Queried<unknown> {
    // Not a literal with these fields, for the same reason as in `settledOf`.
    const queried = {} as { -readonly [Key in keyof Queried<unknown>]: Queried<unknown>[Key] };
    queried.result = this.#member.options.querying.measure(() => applier.query(query));
    queried.at = applier.applied.index;
    return queried;
  }

  /** Waits in order, so that a turn wakes only the queries that it answers. Groups take turns, and so do weak and strong queries. */
  #untilTurn(consistency: Consistency): Promise<void> {
    const { querying } = this.#member.options;
    const turn = this.#lines[consistency]?.then(() => querying.admit()) ?? querying.admit();
    this.#lines[consistency] = turn;
    return turn;
  }

  #untilFresh(signal: AbortSignal | undefined): Promise<void> {
    const { reads, works } = this.#member;
    throwIfAborted(signal, 'a strong query');
    return new Promise((resolve, reject) => {
      const end = (): void => {
        this.#unconfirmed.delete(fail);
        ignoreSignal();
        read.cancel();
      };
      // Thousands of queries may fail together, and creating their errors takes most of the time.
      const fail = (errorOf: () => Error): void => {
        end();
        this.#failed++;
        void this.#rejections.admit().then(() => {
          this.#failed--;
          reject(errorOf());
        });
      };
      const read = reads.begin(() => {
        end();
        resolve();
      });
      const ignoreSignal = onAbort(signal, () =>
        fail(() => new AbortedError('a strong query was aborted', { cause: signal?.reason })),
      );
      this.#unconfirmed.add(fail);
      // The read is requested at the end of this turn of the event loop, together with all others that begin in it.
      works?.replica.poke();
    });
  }

  #rejectIfClosed(): void {
    if (this.#unconfirmed.size === 0) return;
    try {
      this.#requireOpen();
    } catch (thrown) {
      for (const fail of [...this.#unconfirmed]) fail(() => toError(thrown));
    }
  }

  #until(description: string, check: () => boolean, options: WaitOptions): Promise<void> {
    return this.#member.changes.condition(description, check, this.#end).wait(options);
  }
}
