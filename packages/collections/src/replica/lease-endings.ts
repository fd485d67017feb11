import { type Runtime, sleep, yieldNow } from '@mosaik/primitives';
import type { CommandOperation } from '../state/command.ts';
import { LEASES_AT_ONCE, type Lease, type Leases } from '../state/lease.ts';
import type { SortKey } from '../state/sort-key.ts';

/** Maximum time for which closing a handle waits for the end of its leases. */
const END_LEASES_MS = 1_000;
/** Number of leases that are searched before other events run. */
const SEARCHED_PER_TURN = 4 * LEASES_AT_ONCE;

interface EndLeasesOptions {
  readonly runtime: Runtime;
  readonly isWanted: (lease: Lease) => boolean;
  readonly execute: (operations: readonly CommandOperation[]) => Promise<void>;
}

/** Ends some of the leases, which must not change meanwhile. Continues in the background after {@link END_LEASES_MS}. Never rejects. */
export async function endWantedLeases(
  leases: Leases,
  { runtime, isWanted, execute }: EndLeasesOptions,
): Promise<void> {
  const commands = endingsOf(leases, isWanted);
  let next = commands.next();
  if (next.done === true) return;
  const endAll = async (): Promise<void> => {
    for (; next.done !== true; next = commands.next())
      await (next.value === undefined ? yieldNow(runtime) : execute(next.value));
  };
  await Promise.race([endAll().catch(() => {}), sleep(runtime, END_LEASES_MS)]);
}

/** Yields the operations that end some of the leases, up to {@link LEASES_AT_ONCE} at a time, and undefined when other events should run. */
function* endingsOf(
  leases: Leases,
  isWanted: (lease: Lease) => boolean,
): Generator<readonly CommandOperation[] | undefined, void, void> {
  const ended: CommandOperation[] = [];
  let searched = 0;
  for (const [place, lease] of leases.entries()) {
    const [name, key] = place as readonly [string, SortKey];
    if (isWanted(lease)) ended.push({ in: name, type: 'endLease', key, at: lease.at });
    if (ended.length === LEASES_AT_ONCE) yield ended.splice(0);
    if (++searched % SEARCHED_PER_TURN === 0) yield undefined;
  }
  if (ended.length > 0) yield ended;
}
