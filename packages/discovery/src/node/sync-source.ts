import type { CatalogState } from '../catalog/catalog-state.ts';
import { type EntryOutcome, type EntryValidation, isChange } from '../catalog/entry-validation.ts';
import type { Detector } from '../detector/contract.ts';
import type { SyncSource } from '../sync/source.ts';

interface SyncSourceOptions {
  readonly state: CatalogState;
  readonly validation: EntryValidation;
  readonly detector: Detector;
}

/** Creates the interface through which reconciliation uses the catalog. */
export function syncSource(options: SyncSourceOptions): SyncSource {
  const { state, validation, detector } = options;
  return {
    items: () => state.items(),
    signed: (peer) => state.signed(peer),
    tombstone: (peer) => state.tombstone(peer),
    apply: async (entries, from) => {
      const outcomes = await Promise.all(entries.map((bytes) => validation.take(bytes, from)));
      return entries.filter((_, index) => isChange(outcomes[index] as EntryOutcome));
    },
    suspect: (tombstones, from) => {
      for (const { peer, version } of tombstones) detector.receive({ kind: 'dead', peer, version, by: from });
    },
  };
}
