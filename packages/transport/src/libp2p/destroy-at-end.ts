import type { Duplex } from 'node:stream';
import { ITEMS_PER_TURN, systemRuntime, TurnBudget } from '@mosaik/primitives';

/** Shared by all nodes of the process. Each closed connection causes about half a millisecond of work in later events. */
const budget = new TurnBudget(systemRuntime, ITEMS_PER_TURN);

/** Destroys a socket when its peer has ended it. If many end together, such as behind a proxy that restarts, this takes several turns of the event loop. */
export function destroyAtEnd(socket: Duplex): void {
  // Node would otherwise close the socket at once.
  socket.allowHalfOpen = true;
  socket.once('end', () => {
    if (budget.spendItems() === undefined) socket.destroy();
    else void budget.admit().then(() => socket.destroy());
  });
}
