import { jitter, type Scope, TurnBudget } from '@mosaik/primitives';
import type { CatalogState } from '../catalog/catalog-state.ts';
import { type EntryOutcome, type EntryValidation, isChange } from '../catalog/entry-validation.ts';
import type { Detector } from '../detector/contract.ts';
import { compareVersions } from '../entry/peer-entry.ts';
import type { Gossip } from '../gossip/gossip.ts';
import type { SyncSource } from '../sync/source.ts';

/** Number of entries that are verified at once, which takes about 10 ms. A page without Web Crypto needs 2 ms for each. */
const ENTRIES_AT_ONCE = (globalThis as { isSecureContext?: boolean }).isSecureContext === false ? 12 : 64;
/** Mean delay of the rumour about a tombstone. After a partition, many nodes receive the same tombstones, and one rumour is enough. */
const RUMOUR_DELAY_MS = 1_000;

interface SyncSourceOptions {
  readonly scope: Scope;
  readonly state: CatalogState;
  readonly validation: EntryValidation;
  readonly detector: Detector;
  readonly gossip: Gossip;
}

/** Creates the interface through which reconciliation uses the catalog. */
export function syncSource(options: SyncSourceOptions): SyncSource {
  const { scope, state, validation, detector, gossip } = options;
  const { runtime } = scope;
  const budget = new TurnBudget(runtime);
  return {
    items: () => state.items(),
    signed: (peer) => state.signed(peer),
    tombstone: (peer) => state.tombstone(peer),
    apply: async (entries, from) => {
      const outcomes: EntryOutcome[] = [];
      while (outcomes.length < entries.length && !scope.isClosing) {
        const startMs = runtime.now();
        const part = entries.slice(outcomes.length, outcomes.length + ENTRIES_AT_ONCE);
        outcomes.push(...(await Promise.all(part.map((bytes) => validation.take(bytes, from)))));
        // Signatures are verified synchronously, and the next message has usually arrived.
        await budget.spendMs(runtime.now() - startMs);
      }
      return entries.filter((_, index) => isChange(outcomes[index] as EntryOutcome));
    },
    suspect: (tombstones, from) => {
      for (const { peer, version } of tombstones) {
        const rumour = { kind: 'dead', peer, version, by: from } as const;
        if (detector.receive(rumour) === 'stale') continue;
        // A peer that still runs must receive the rumour to refute it. If the peer has ended, the neighbours may have missed the rumour, too.
        scope.after(jitter(runtime, RUMOUR_DELAY_MS, 0.9), () => {
          const held = state.get(peer)?.entry.version;
          if (held === undefined || compareVersions(held, version) <= 0)
            gossip.publish({ kind: 'rumour', rumour });
        });
      }
    },
  };
}
