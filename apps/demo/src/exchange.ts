import { CommandRejectedError, machine, type StateMachine } from 'mosaik';
import { type Book, emptyBook, type Fill, match } from './book.ts';
import { Order } from './orders.ts';

/** An executed order with its fills. */
export interface Execution {
  /** Position among all executed orders, from 0. */
  readonly number: number;
  readonly order: Order;
  readonly fills: readonly Fill[];
}

/** Queries executions from a number on, or the execution of one order. */
export type ExchangeQuery =
  { readonly from: number } | { readonly trader: string; readonly sequence: number };

export interface ExchangeAnswer {
  /** Executions in order, at most {@link PAGE}. Old ones that are no longer in memory are missing. */
  readonly executions: readonly Execution[];
}

export type Exchange = StateMachine<Order, Execution, ExchangeQuery, ExchangeAnswer>;

interface State {
  readonly books: Map<string, Book>;
  /** Sequence number of the last order of each trader. */
  readonly lastOf: Map<string, number>;
  executed: number;
  fills: number;
  /** The most recent executions. The first one has the number `executed - recent.length`. */
  recent: Execution[];
}

/** Maximum number of executions in one answer. */
const PAGE = 500;
/** Minimum number of recent executions that are kept in memory, so that members can write them to their journals. */
const REMEMBERED = 20_000;

/**
 * The order books as a state machine. It accepts the orders of each trader once and in sequence. It rejects others as `repeated` or
 * `early`, which happens only if the group breaks its guarantees or a session has expired.
 */
export const Exchange: Exchange = machine({
  signature: 'mosaik.demo.exchange/1',
  command: Order,
  initial: (): State => ({ books: new Map(), lastOf: new Map(), executed: 0, fills: 0, recent: [] }),
  apply: execute,
  query: answer,
});

function execute(state: State, order: Order): Execution {
  const { trader, sequence, symbol } = order;
  const expected = (state.lastOf.get(trader) ?? 0) + 1;
  if (sequence < expected) throw new CommandRejectedError('repeated');
  if (sequence > expected) throw new CommandRejectedError('early');
  const book = state.books.get(symbol) ?? emptyBook();
  const execution: Execution = { number: state.executed, order, fills: match(book, order, state.fills) };
  state.books.set(symbol, book);
  state.lastOf.set(trader, sequence);
  state.executed++;
  state.fills += execution.fills.length;
  state.recent.push(execution);
  if (state.recent.length >= 2 * REMEMBERED) state.recent = state.recent.slice(-REMEMBERED);
  return execution;
}

function answer({ recent, executed }: State, query: ExchangeQuery): ExchangeAnswer {
  if ('from' in query) {
    const at = Math.max(0, query.from - (executed - recent.length));
    return { executions: recent.slice(at, at + PAGE) };
  }
  const found = recent.findLast(
    ({ order }) => order.trader === query.trader && order.sequence === query.sequence,
  );
  return { executions: found === undefined ? [] : [found] };
}
