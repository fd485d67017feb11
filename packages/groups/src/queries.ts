import {
  InvalidArgumentError,
  requireWaitOptions,
  throwIfAborted,
  type WaitOptions,
  waitFor,
} from '@mosaik/primitives';
import { GroupOverloadedError } from './errors.ts';
import type { Consistency, Queried } from './group.ts';
import type { Components } from './member/incarnation/log-incarnation.ts';
import type { Member } from './member/member.ts';

/** Answers the queries of a member. Those that have waited together are spread over several turns of the event loop. */
export class Queries {
  readonly #member: Member;
  readonly #requireOpen: () => void;
  /** Returns the error for waiting queries once the member has ended. */
  readonly #end: () => Error | undefined;
  /** Number of strong queries that are not answered yet. */
  #strong = 0;

  constructor(member: Member, requireOpen: () => void, end: () => Error | undefined) {
    this.#end = end;
    this.#member = member;
    this.#requireOpen = requireOpen;
  }

  async run(query: unknown, consistency: Consistency, options: WaitOptions = {}): Promise<Queried<unknown>> {
    this.#requireOpen();
    if (consistency !== 'weak' && consistency !== 'strong')
      throw new InvalidArgumentError('consistency', 'must be "weak" or "strong"', consistency);
    requireWaitOptions(options);
    const { startup, works, settings } = this.#member;
    if (consistency === 'weak') {
      if (startup.isReadable && works?.applier.isMidEntry === false) {
        const answer = this.#evaluate(works.applier, query);
        // A loop of weak queries would otherwise never let other events run.
        return this.#member.options.querying.pause?.then(() => answer) ?? answer;
      }
      return await this.#answerAfter(
        () => this.#until('this member has a state to show', () => startup.isReadable, options),
        query,
        options,
      );
    }
    if (this.#strong >= settings.maxPendingCommands)
      throw new GroupOverloadedError(
        `${this.#strong} strong queries are already pending (maxPendingCommands)`,
      );
    this.#strong++;
    try {
      return await this.#answerAfter(() => this.#untilFresh(options), query, options);
    } finally {
      this.#strong--;
    }
  }

  /** A later state of the same log is as good as the one for which `ready` has waited. That of a replaced log may be older. */
  async #answerAfter(
    ready: () => Promise<void>,
    query: unknown,
    options: WaitOptions,
  ): Promise<Queried<unknown>> {
    while (true) {
      await ready();
      const { works } = this.#member;
      const answer = works && (await this.#answer(works, query, options));
      if (answer !== undefined) return answer;
      this.#requireOpen();
    }
  }

  /** Answers between two entries, in a turn that has time left. Returns undefined if the log is replaced before that. */
  async #answer(
    { applier, replica }: Components,
    query: unknown,
    options: WaitOptions,
  ): Promise<Queried<unknown> | undefined> {
    const member = this.#member;
    const { querying } = member.options;
    const isCurrent = (): boolean => member.works?.applier === applier;
    let waits = 0;
    try {
      while (isCurrent()) {
        if (applier.isMidEntry) {
          waits++;
          replica.waitingQueries++;
          await this.#until('an entry is applied', () => !(isCurrent() && applier.isMidEntry), options);
        } else if (querying.pause !== undefined) await querying.pause;
        else return this.#evaluate(applier, query);
        throwIfAborted(options.signal, 'a query');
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

  #untilFresh({ signal }: WaitOptions): Promise<void> {
    const { reads, changes } = this.#member;
    return waitFor<void>('a strong query', signal, (resolve, reject) => {
      const read = reads.begin(resolve);
      const unsubscribe = changes.subscribe(() => {
        try {
          this.#requireOpen();
        } catch (thrown) {
          reject(thrown as Error);
        }
      });
      // The read is requested at the end of this turn of the event loop, together with all others that begin in it.
      this.#member.works?.replica.poke();
      return () => {
        unsubscribe();
        read.cancel();
      };
    });
  }

  #until(description: string, check: () => boolean, options: WaitOptions): Promise<void> {
    return this.#member.changes.condition(description, check, this.#end).wait(options);
  }
}
