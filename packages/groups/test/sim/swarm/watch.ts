import { invariant, viewOf } from '@mosaik/primitives';
import type { LogIndex, Output, Raft, StoredState, Term } from '@mosaik/raft';
import {
  createOracle,
  entryAt,
  judgeVotes,
  type LogCopy,
  type Oracle,
  Violation,
  writeLog,
} from '@mosaik/raft/sim';
import type { MachineInstance, MapCommand, MapResult, StateMachine } from '@mosaik/state-machine';
import type { CoreBeginning } from '../../../src/options.ts';
import { ApplyBook, type Page } from './apply-book.ts';

/**
 * Checks the actions of all cores and machines against the guarantees while they happen. Keeps the first violation, because later ones could be its
 * consequences.
 */
export class Watch {
  readonly #histories = new Map<string, History>();
  readonly #found = Promise.withResolvers<never>();

  constructor() {
    this.#found.promise.catch(() => {});
  }

  /** Rejects with the first violation. */
  get violated(): Promise<never> {
    return this.#found.promise;
  }

  /** Belongs to one life of a node. */
  node(): NodeWatch {
    return new NodeWatch(this);
  }

  /** The known entries of a history. */
  history(id: string): History {
    const known = this.#histories.get(id) ?? { oracle: createOracle(), book: new ApplyBook() };
    this.#histories.set(id, known);
    return known;
  }

  judge(check: () => void): void {
    try {
      check();
    } catch (thrown) {
      if (!(thrown instanceof Violation)) throw thrown;
      this.#found.reject(thrown);
    }
  }
}

/** The actions of the members of one history. */
interface History {
  readonly oracle: Oracle;
  readonly book: ApplyBook;
}

/** Observes one node. Its core has a history, and its machine does not know it. */
class NodeWatch {
  readonly #watch: Watch;
  #history: History | undefined;

  constructor(watch: Watch) {
    this.#watch = watch;
  }

  /** For `GroupsTestOptions`. */
  core(raft: Raft, { lineage: history, stored }: CoreBeginning): Raft {
    this.#history = this.#watch.history(history);
    const witness = new CoreWitness(raft, stored, this.#history.oracle);
    return {
      ...raft,
      takeOutput: (options) => {
        const output = raft.takeOutput(options);
        this.#watch.judge(() => witness.saw(output));
        return output;
      },
    };
  }

  /** Wraps a machine, and records its commands. */
  machine<Query, Answer>(
    machine: StateMachine<MapCommand<number>, MapResult<number>, Query, Answer>,
  ): StateMachine<MapCommand<number>, MapResult<number>, Query, Answer> {
    return { ...machine, create: () => this.#watched(machine) };
  }

  #watched<Query, Answer>(
    machine: StateMachine<MapCommand<number>, MapResult<number>, Query, Answer>,
  ): MachineInstance<MapCommand<number>, MapResult<number>, Query, Answer> {
    const instance = machine.create();
    let isRestored = false;
    let page: Page | undefined;
    const note = (index: number, command: MapCommand<number>, result: MapResult<number>): void => {
      page ??= this.#open(isRestored);
      page.applied(index, command, result);
    };
    return {
      apply: (command, context) => {
        const result = instance.apply(command, context);
        this.#watch.judge(() => note(context.index, command, result));
        return result;
      },
      // A machine with this method gets encoded commands.
      applyEncoded: (encoded, context) => {
        const result = instance.applyEncoded?.(encoded, context);
        invariant(result !== undefined, 'the map takes bytes');
        const command = machine.codecs.command.decode(viewOf(encoded));
        this.#watch.judge(() => note(context.index, command, result.value()));
        return result;
      },
      allowsPauses: true,
      query: (query, context) => instance.query(query, context),
      snapshot: () => instance.snapshot(),
      restore: (chunks) => {
        isRestored = true;
        page?.restored();
        return instance.restore(chunks);
      },
    };
  }

  #open(isRestored: boolean): Page {
    invariant(this.#history !== undefined, 'a machine applies what its core has committed');
    const page = this.#history.book.open();
    if (isRestored) page.restored();
    return page;
  }
}

/** One life of a core, with its log in memory. */
class CoreWitness {
  readonly #raft: Raft;
  readonly #oracle: Oracle;
  readonly #log: LogCopy;
  #commit: number;

  constructor(raft: Raft, { snapshot, entries = [] }: StoredState, oracle: Oracle) {
    this.#raft = raft;
    this.#oracle = oracle;
    const { index = 0 as LogIndex, term = 0 as Term } = snapshot ?? {};
    this.#log = { base: { index, term }, entries: [...entries] };
    this.#commit = index;
  }

  saw({ persist, messages, leadership }: Output): void {
    const { id, status } = this.#raft;
    if (persist !== undefined) {
      writeLog(this.#log, persist);
      for (const entry of persist.entries) {
        const before = entryAt(this.#log, entry.index - 1);
        this.#oracle.appended(entry, before?.term ?? this.#log.base.term);
      }
    }
    judgeVotes(this.#oracle, messages);
    if (leadership?.role === 'leader') this.#oracle.leads(id, leadership.term, this.#log);
    for (let index = this.#commit + 1; index <= status.commit; index++) {
      const entry = entryAt(this.#log, index);
      if (entry !== undefined) this.#oracle.commits(id, entry, status.term);
    }
    this.#commit = status.commit;
  }
}
