import { type ChildProcess, spawnSync } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Book, emptyBook, type Fill, match } from '../src/book.ts';
import type { Note, Noted } from '../src/journal.ts';
import { type Order, readOrders } from '../src/orders.ts';
import { makeLedger } from '../src/report/ledger.ts';
import { notesOf } from '../src/report/records.ts';
import { excuseLate, makeReport } from '../src/report/report.ts';
import { runDemo } from '../src/run-demo.ts';
import { Cluster } from '../src/scenario/cluster.ts';
import { BEACON } from '../src/scenario/processes.ts';
import { runScenario } from '../src/scenario/scenario.ts';
import { silent } from '../src/scenario/screen.ts';
import { emptyTotals, type Totals, takeFill } from '../src/view.ts';

function order(sequence: number, side: Order['side'], price: number, quantity: number): Order {
  return { trader: 'trader-1', sequence, side, symbol: 'ACME', price, quantity };
}

function matchAll(orders: readonly Order[]): Fill[][] {
  const book: Book = emptyBook();
  let next = 0;
  return orders.map((one) => {
    const fills = match(book, one, next);
    next += fills.length;
    return fills;
  });
}

describe('the order book', () => {
  it('matches the best price first, then the oldest order, at the price of the resting order', () => {
    const fills = matchAll([
      order(1, 'sell', 102, 5),
      order(2, 'sell', 101, 5),
      order(3, 'sell', 101, 5),
      order(4, 'buy', 102, 12),
    ]).flat();
    expect(fills.map(({ seller, price, quantity }) => [seller, price, quantity])).toEqual([
      ['trader-1/2', 101, 5],
      ['trader-1/3', 101, 5],
      ['trader-1/1', 102, 2],
    ]);
  });

  it('keeps the unmatched rest, and does not match orders whose prices do not meet', () => {
    const fills = matchAll([
      order(1, 'buy', 100, 10),
      order(2, 'sell', 101, 3),
      order(3, 'sell', 100, 4),
      order(4, 'sell', 99, 20),
      order(5, 'buy', 99, 1),
    ]);
    expect(fills.map((some) => some.map(({ buyer, quantity }) => [buyer, quantity]))).toEqual([
      [],
      [],
      [['trader-1/1', 4]],
      [['trader-1/1', 6]],
      [['trader-1/5', 1]],
    ]);
  });
});

describe('the view of fills', () => {
  it('does not depend on the order or repetition of its input', () => {
    const fills = matchAll([
      order(1, 'sell', 10, 3),
      order(2, 'sell', 11, 3),
      order(3, 'buy', 11, 5),
      order(4, 'buy', 12, 1),
    ]).flat();
    const once = fills.reduce(takeFill, emptyTotals());
    const mixed = [...fills.toReversed(), ...fills, ...fills.toReversed()].reduce(takeFill, emptyTotals());
    expect(mixed).toEqual(once);
    expect(once).toMatchObject({ next: 3, ahead: {}, symbols: { ACME: { fills: 3, volume: 6 } } });
  });
});

describe('a file of orders', () => {
  it('reports malformed lines by number', () => {
    const good = '{"side":"buy","symbol":"ACME","price":1,"quantity":1}';
    const { orders, malformed } = readOrders(`${good}\n\n{"side"\n${good.replace('1,', '-1,')}\n${good}\n`);
    expect(orders).toHaveLength(2);
    expect(malformed.map(({ line }) => line)).toEqual([3, 4]);
    expect(malformed[1]?.why).toMatch(/^price/);
  });
});

/** Journals of three matchers, a trader and three reporters in a run without failures. */
function written(): Map<string, Noted[]> {
  const orders = [order(1, 'sell', 10, 3), order(2, 'buy', 11, 2), order(3, 'buy', 10, 1)];
  const fills = matchAll(orders);
  const noted = (note: Note): Noted => ({ ...note, atMs: 1 });
  const executed = orders.map((one, number) =>
    noted({ kind: 'executed', number, order: one, fills: fills[number] ?? [] }),
  );
  const traded = orders.flatMap(({ sequence }) => [
    noted({ kind: 'sent', sequence }),
    noted({ kind: 'acknowledged', sequence, number: sequence - 1, sentMs: 0 }),
  ]);
  const view = fills.flat().reduce(takeFill, emptyTotals());
  const byName = new Map<string, Noted[]>([['trader-1', traded]]);
  for (const index of [1, 2, 3]) {
    byName.set(`matcher-${index}`, [...executed]);
    byName.set(`reporter-${index}`, [noted({ kind: 'view', view: structuredClone(view), divergences: 0 })]);
  }
  return byName;
}

describe('the report', () => {
  const runner: Noted[] = [{ kind: 'killed', name: 'matcher-1', atMs: 1 }];
  const ledgerOf = (byName: Map<string, Noted[]>) => makeLedger({ runner, byName });
  const brokenIn = (byName: Map<string, Noted[]>): string[] =>
    makeReport({ runner, byName }, [])
      .checks.filter(({ holds, promise }) => holds === false && /order|fill|view/.test(promise))
      .map(({ promise }) => promise)
      .filter((promise) => !/continued/.test(promise));

  it('finds no fault in a correct run', () => {
    expect(ledgerOf(written())).toMatchObject({ sent: 3, acknowledged: 3, matched: 3, fills: 2 });
    expect(brokenIn(written())).toEqual([]);
  });

  it('finds acknowledged orders that are missing', () => {
    const byName = written();
    byName.get('matcher-2')?.pop();
    expect(ledgerOf(byName).lost).toEqual(['trader-1/3']);
    expect(brokenIn(byName)).toContain('no acknowledged order was lost');
  });

  it('accepts missing fills only from a matcher that was killed', () => {
    const byName = written();
    byName.get('matcher-1')?.pop();
    expect(brokenIn(byName)).toEqual([]);
    const other = { ...order(3, 'buy', 10, 9) };
    byName.get('matcher-1')?.push({ kind: 'executed', number: 2, order: other, fills: [], atMs: 1 });
    expect(brokenIn(byName)).toEqual(['all matchers recorded the same orders and fills, in the same order']);
  });

  it('finds orders that were executed twice', () => {
    const byName = written();
    for (const name of ['matcher-2', 'matcher-3'])
      byName.get(name)?.push({
        kind: 'executed',
        number: 3,
        order: order(1, 'sell', 10, 3),
        fills: [],
        atMs: 1,
      });
    expect(ledgerOf(byName).duplicated).toEqual(['trader-1/1']);
    expect(brokenIn(byName)).toContain('no order was executed twice');
  });

  it('finds fills without an acknowledged order, and fills that a reporter has twice or not at all', () => {
    const byName = written();
    byName.get('trader-1')?.pop();
    expect(brokenIn(byName)).toEqual(['all orders were acknowledged']);
    const last = written();
    const [note] = last.get('reporter-3') as [Noted & { kind: 'view' }];
    const ticker = note.view.symbols['ACME'];
    if (ticker !== undefined) note.view.symbols['ACME'] = { ...ticker, volume: ticker.volume + 1 };
    expect(brokenIn(last)).toEqual(['all views match a repeated calculation']);
    note.view.next = 1;
    expect(brokenIn(last)).toContain('all reporters have all fills');
  });

  const [first, second] = notesOf(written().get('matcher-1'), 'executed').flatMap(({ fills }) => fills) as [
    Fill,
    Fill,
  ];
  const viewOf = (...fills: Fill[]): Totals => fills.reduce(takeFill, emptyTotals());
  const withView = (view: Totals): Map<string, Noted[]> =>
    written().set('reporter-3', [{ kind: 'view', view, divergences: 0, atMs: 1 }]);

  it.each([
    ['no fill', viewOf()],
    ['only the first fill', viewOf(first)],
    ['only a fill after a gap', viewOf(second)],
  ])('finds that a reporter with %s is behind, and accepts its view', (_, view) => {
    expect(brokenIn(withView(view))).toEqual(['all reporters have all fills']);
    expect(excuseLate(makeReport({ runner, byName: withView(view) }, []), 'too slow').holds).toBe(true);
  });

  it.each([
    ['is behind and has a wrong fill', viewOf({ ...first, quantity: 9 })],
    ['has a wrong fill after a gap', viewOf({ ...second, quantity: 9 })],
    ['has a fill that no order caused', viewOf(first, second, { ...second, number: 2 })],
    ['has a fill after a gap that no order caused', viewOf(first, { ...second, number: 5 })],
  ])('finds a wrong view if a reporter %s', (_, view) => {
    expect(ledgerOf(withView(view)).wrongViews).toEqual(['reporter-3']);
  });
});

it('the report of a run without enough time still finds lost orders, and judges nothing that was only late', () => {
  const byName = written();
  byName.get('matcher-2')?.pop();
  const { checks, holds } = excuseLate(makeReport({ runner: [], byName }, []), 'too slow');
  expect(holds).toBe(false);
  expect(checks).toContainEqual({ promise: 'all processes found each other', found: 'too slow' });
  expect(checks.filter((check) => check.holds === false).map(({ promise }) => promise)).toContain(
    'no acknowledged order was lost',
  );
});

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mosaik-demo-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function openCluster(): Promise<Cluster> {
  const folder = temporaryFolder();
  return Cluster.open({ folder, ordersFile: join(folder, 'none.ndjson'), spreadMs: 1, isEndless: false });
}

function startBeacon(cluster: Cluster): ChildProcess {
  const started = vi.fn();
  subscribe('child_process', started);
  cluster.start(BEACON);
  unsubscribe('child_process', started);
  return started.mock.calls[0]?.[0].process;
}

describe('the processes', () => {
  it('are started once each, and can be started again after they have ended', async () => {
    await using cluster = await openCluster();
    cluster.start(BEACON);
    expect(() => cluster.start(BEACON)).toThrow('beacon is already running');
    await cluster.kill(BEACON.name);
    expect(cluster.isRunning(BEACON.name)).toBe(false);
    cluster.start(BEACON);
    expect(cluster.surprises).toEqual([]);
  });

  it('can be stopped before the runner has noticed that one has died', async () => {
    await using cluster = await openCluster();
    startBeacon(cluster).kill('SIGKILL');
    // Blocks the event loop, so that the channel to the dead process still counts as connected.
    spawnSync(process.execPath, ['--eval', '']);
    expect(await cluster.stop(10_000)).toBe(true);
  });

  it.each([
    ['SIGINT', []],
    ['SIGKILL', ['beacon: SIGKILL']],
  ] as const)('that die of %s while they load cause the surprises %j', async (signal, surprises) => {
    await using cluster = await openCluster();
    startBeacon(cluster).kill(signal);
    expect(await cluster.until(() => !cluster.isRunning(BEACON.name), 10_000)).toBe(true);
    expect(cluster.surprises).toEqual(surprises);
  });
});

it('the scenario kills no process if it is ended during a pause', async () => {
  const ending = new AbortController();
  const topology = { peers: [], group: { leader: 'leader', term: 1, voters: 3 } };
  const statuses = new Map([['matcher-1', { address: '', peer: 'leader', topology }]]);
  const kill = vi.fn();
  const cluster = { statuses, kill, start() {}, until: async () => true } as unknown as Cluster;
  // The scenario prints the topology directly before its first pause.
  const screen = { ...silent, topology: () => setImmediate(() => ending.abort()) };
  await runScenario({ cluster, screen, signal: ending.signal, endMs: Infinity, slowness: 1 });
  expect(kill).not.toHaveBeenCalled();
});

it('the traders get the orders of an input that can be read only once', async () => {
  const input = join(temporaryFolder(), 'input.ndjson');
  const orders = [1, 2, 3].map((price) => ({ side: 'buy', symbol: 'ACME', price, quantity: 1 }));
  writeFileSync(input, orders.map((one) => JSON.stringify(one)).join('\n'));
  let text = '';
  using _open = vi.spyOn(Cluster, 'open').mockImplementation(({ ordersFile }) => {
    text = readFileSync(ordersFile, 'utf8');
    throw new Error('no cluster in this test');
  });
  const output = new PassThrough();
  const running = runDemo({ input, stdout: output, stderr: output, signal: new AbortController().signal });
  // A pipe is empty after the runner has read it.
  writeFileSync(input, '');
  await expect(running).rejects.toThrow('no cluster in this test');
  expect(readOrders(text).orders).toEqual(orders);
});

it('the demo refuses an old Node before it starts a process', async () => {
  using _ = vi.spyOn(process, 'versions', 'get').mockReturnValue({ ...process.versions, node: '24.24.0' });
  const [stdout, signal] = [new PassThrough(), AbortSignal.abort()];
  await expect(runDemo({ stdout, stderr: stdout, signal })).rejects.toThrow('mosaik needs Node 26');
  expect(stdout.readableLength).toBe(0);
});
