import { isDeepStrictEqual } from 'node:util';
import { type Book, emptyBook, type Fill, match } from '../book.ts';
import type { Order } from '../orders.ts';
import { orderName } from '../orders.ts';
import { MATCHERS, TRADERS } from '../scenario/processes.ts';
import { emptyTotals, type Totals, takeFill } from '../view.ts';
import { killedAt, notesOf, type Records } from './records.ts';

/** What happened to the orders, according to the journals of traders, matchers and reporters. */
export interface Ledger {
  readonly sent: number;
  readonly acknowledged: number;
  readonly executed: number;
  /** Number of orders that traded with another order. */
  readonly matched: number;
  readonly fills: number;
  /** Number of fills in the final view of each reporter. */
  readonly reported: Readonly<Record<string, number>>;
  /** Acknowledged orders that a surviving matcher has not executed at the acknowledged position. */
  readonly lost: readonly string[];
  /** Orders that were executed twice, or that the state machine received twice. */
  readonly duplicated: readonly string[];
  readonly refused: readonly string[];
  /** Differences between the journals of the matchers, including the one that was killed. */
  readonly disagreements: readonly string[];
  /** Reporters whose view differs from a repeated calculation over the same fills. A view that is only behind is not wrong. */
  readonly wrongViews: readonly string[];
}

interface Executed {
  readonly number: number;
  readonly order: Order;
  readonly fills: readonly Fill[];
}

export function makeLedger(records: Records): Ledger {
  const executions = MATCHERS.map(({ name }) => ({
    name,
    executed: notesOf(records.byName.get(name), 'executed'),
  }));
  const killed = killedAt(records, 'matcher')?.name;
  const survivors = executions.filter(({ name }) => name !== killed);
  const reference = survivors.map(({ executed }) => executed).reduce(longer, []);
  const fills = matchAgain(reference);
  const views = reportedViews(records);
  return {
    ...tradersSide(records, survivors, reference),
    executed: reference.length,
    matched: new Set(fills.flatMap(({ buyer, seller }) => [buyer, seller])).size,
    fills: fills.length,
    reported: Object.fromEntries(Array.from(views, ([name, view]) => [name, view.next])),
    disagreements: disagreementsOf(executions, reference, fills),
    wrongViews: Array.from(views)
      .filter(([, view]) => !isDeepStrictEqual(view, viewAgain(view, fills)))
      .map(([name]) => name),
  };
}

function longer(a: readonly Executed[], b: readonly Executed[]): readonly Executed[] {
  return b.length > a.length ? b : a;
}

/** Matches all orders again in this process. All matchers and reporters should have the same result. */
function matchAgain(executed: readonly Executed[]): Fill[] {
  const books = new Map<string, Book>();
  const fills: Fill[] = [];
  for (const { order } of executed) {
    const book = books.get(order.symbol) ?? emptyBook();
    books.set(order.symbol, book);
    fills.push(...match(book, order, fills.length));
  }
  return fills;
}

/** Computes a view again, from those of the fills that it has received. */
function viewAgain({ next, ahead }: Totals, fills: readonly Fill[]): Totals {
  return fills.filter(({ number }) => number < next || number in ahead).reduce(takeFill, emptyTotals());
}

type TradersSide = Pick<Ledger, 'sent' | 'acknowledged' | 'lost' | 'duplicated' | 'refused'>;

function tradersSide(
  records: Records,
  survivors: readonly { readonly executed: readonly Executed[] }[],
  reference: readonly Executed[],
): TradersSide {
  const lost: string[] = [];
  const refused: string[] = [];
  let [sent, acknowledged] = [0, 0];
  const kept = survivors.map(
    ({ executed }) => new Map(executed.map((one) => [one.number, orderName(one.order)])),
  );
  for (const { name: trader } of TRADERS) {
    const notes = records.byName.get(trader);
    sent += notesOf(notes, 'sent').length;
    for (const { sequence, number } of notesOf(notes, 'acknowledged')) {
      acknowledged++;
      const name = orderName({ trader, sequence });
      if (!kept.every((orders) => orders.get(number) === name)) lost.push(name);
    }
    for (const { sequence, reason } of notesOf(notes, 'refused'))
      refused.push(`${orderName({ trader, sequence })}: ${reason}`);
  }
  const repeated = refused.filter((text) => text.endsWith('repeated'));
  const duplicated = [...twiceIn(reference.map(({ order }) => orderName(order))), ...repeated];
  return { sent, acknowledged, lost, duplicated, refused };
}

function twiceIn(names: readonly string[]): string[] {
  const seen = new Set<string>();
  return names.filter((name) => seen.size === seen.add(name).size);
}

function disagreementsOf(
  matchers: readonly { readonly name: string; readonly executed: readonly Executed[] }[],
  reference: readonly Executed[],
  fills: readonly Fill[],
): string[] {
  const found: string[] = [];
  for (const { name, executed } of matchers) {
    const other = executed.find((one) => !isSame(one, reference[one.number]));
    if (other !== undefined) found.push(`${name} executed another order at ${other.number}`);
  }
  const kept = reference.flatMap((execution) => execution.fills);
  if (!isDeepStrictEqual(kept, fills)) found.push('the fills do not result from the orders');
  return found;
}

function isSame(one: Executed, other: Executed | undefined): boolean {
  return isDeepStrictEqual([one.order, one.fills], [other?.order, other?.fills]);
}

/** Returns the final view of each reporter. It is empty if the reporter did not write it. */
function reportedViews({ byName }: Records): Map<string, Totals> {
  const reporters = [...byName].filter(([name]) => name.startsWith('reporter'));
  return new Map(
    reporters.map(([name, notes]) => [name, notesOf(notes, 'view').at(-1)?.view ?? emptyTotals()] as const),
  );
}
