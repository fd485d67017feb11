import { join } from 'node:path';
import type { Group, Network, Producer } from 'mosaik';
import { sqlite } from 'mosaik/sqlite';
import type { Fill } from '../book.ts';
import { consensus, Fills, type NodeConfig, type RunningRole } from '../contract.ts';
import { Exchange, type ExchangeAnswer, type ExchangeQuery, type Execution } from '../exchange.ts';
import { type Journal, readJournal } from '../journal.ts';
import type { Order } from '../orders.ts';
import { groupView } from './group-view.ts';

/**
 * Runs a member of the group that matches orders, with its log on disk. All three matchers send all fills, each from its own copy of the
 * state. A fill of an acknowledged order is therefore never known to one process only. Readers recognise repeated fills by their numbers.
 */
export async function match(node: Network, config: NodeConfig, journal: Journal): Promise<RunningRole> {
  const { folder, name, groupKey } = config;
  const group = await node.groups.join({
    key: groupKey,
    name: 'matchers',
    machine: Exchange,
    storage: sqlite(join(folder, `${name}.group.db`)),
    consensus,
  });
  await node.store.retain(Fills, { storage: sqlite(join(folder, `${name}.fills.db`)) });
  const publisher = new Publisher({ node, group, journal, next: nextIn(join(folder, `${name}.ndjson`)) });
  const leaving = new AbortController();
  const publishing = publisher.run(leaving.signal);
  // `stop` reports the error of a failed member.
  publishing.catch(() => {});
  return {
    status: () => ({ executed: publisher.next, fills: publisher.fills, group: groupView(group) }),
    async stop() {
      leaving.abort();
      await publishing;
    },
  };
}

/** Returns the position at which an earlier process with the same journal stopped. */
function nextIn(file: string): number {
  const last = readJournal(file).findLast((note) => note.kind === 'executed');
  return last === undefined ? 0 : last.number + 1;
}

/** Sends the fills of each order that the group applies, and then writes the execution to the journal. */
class Publisher {
  next: number;
  fills = 0;
  readonly #group: Group<Order, Execution, ExchangeQuery, ExchangeAnswer>;
  readonly #journal: Journal;
  readonly #producer: Producer<Fill>;

  constructor(options: {
    readonly node: Network;
    readonly group: Group<Order, Execution, ExchangeQuery, ExchangeAnswer>;
    readonly journal: Journal;
    readonly next: number;
  }) {
    this.next = options.next;
    this.#group = options.group;
    this.#journal = options.journal;
    this.#producer = options.node.streams.producer(Fills);
  }

  /** Runs until the signal is aborted. Then publishes what was applied before. */
  async run(signal: AbortSignal): Promise<void> {
    for await (const _ of this.#group.log().values({ signal })) await this.#publish();
    await this.#publish();
  }

  async #publish(): Promise<void> {
    for (;;) {
      const { result } = await this.#group.query({ from: this.next }, 'weak');
      const { executions } = result;
      const last = executions.at(-1);
      if (last === undefined) return;
      const fills = executions.flatMap((execution) => execution.fills);
      await Promise.all(fills.map((fill) => this.#producer.send(fill)));
      for (const execution of executions) this.#journal.note({ kind: 'executed', ...execution });
      this.next = last.number + 1;
      this.fills += fills.length;
    }
  }
}
