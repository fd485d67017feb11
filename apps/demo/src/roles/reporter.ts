import type { Network, View } from 'mosaik';
import { Fills, type RunningRole } from '../contract.ts';
import type { Journal } from '../journal.ts';
import { type Totals, viewOfFills } from '../view.ts';

/** Computes a view of all fills. A reporter that starts late loads the newest snapshot of another one, and the fills since then. */
export function report(node: Network, journal: Journal): RunningRole {
  const view = node.store.view(Fills, viewOfFills);
  const watching = [writeDown(view, journal), writeEvents(view, journal)];
  // `stop` reports a failure.
  for (const one of watching) one.catch(() => {});
  return {
    status: () => ({
      reported: view.state.next,
      isCaughtUp: view.when().caughtUp().isMet,
      producers: node.discovery.catalog.producersOf(Fills.id).length,
    }),
    async stop() {
      journal.note({ kind: 'view', view: view.state, divergences: view.stats.divergences });
      await view.close();
      await Promise.all(watching);
    },
  };
}

async function writeDown(view: View<Totals>, journal: Journal): Promise<void> {
  let reported = -1;
  for await (const { next } of view.changes()) {
    if (next > reported) journal.note({ kind: 'reported', next });
    reported = next;
  }
}

async function writeEvents(view: View<Totals>, journal: Journal): Promise<void> {
  for await (const event of view.events.subscribe()) {
    if (event.type === 'restored') journal.note({ kind: 'restored', offset: event.offset });
  }
}
