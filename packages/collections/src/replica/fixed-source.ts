import { ClosedError } from '@mosaik/primitives';
import type { Source } from '../definition.ts';
import type { CollectionKind } from '../state/command.ts';
import { createStore } from '../state/create-store.ts';
import { type GroupState, lastWriteOf } from '../state/group-state.ts';
import type { EntryStore } from '../state/store.ts';

/** The state of one collection at one moment. */
export class FixedSource implements Source {
  readonly store: EntryStore;
  readonly dataVersion: number;
  readonly lastWrite: Source['lastWrite'];
  readonly lineage: string;

  constructor({ collections, lineage, dataVersion }: GroupState, name: string, kind: CollectionKind) {
    this.lastWrite = lastWriteOf(collections.get(name));
    this.store = collections.get(name)?.store.clone() ?? createStore(kind);
    this.dataVersion = dataVersion;
    this.lineage = lineage;
  }

  async until(description: string, check: (store: EntryStore) => boolean): Promise<void> {
    if (!check(this.store))
      throw new ClosedError(`at() returns an immutable view, on which this never happens: ${description}`);
  }
}
