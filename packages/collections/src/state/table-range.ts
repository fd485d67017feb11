import type { Page } from './page.ts';
import type { StoredEntry } from './records.ts';
import { compareKeys, type SortKey } from './sort-key.ts';
import type { Tree } from './tree.ts';

/** Selects entries and their order. */
export interface Range {
  /** First key. */
  readonly from?: SortKey | undefined;
  /** End of the range. This key is not included. */
  readonly until?: SortKey | undefined;
  readonly reverse?: boolean | undefined;
  /** Number of entries to skip without reading them. */
  readonly offset?: number | undefined;
}

type Entries = Generator<[SortKey, StoredEntry], void, void>;

/** Yields the entries of a range. The pages must not change meanwhile. */
export function entriesIn(pages: Tree<Page>, range: Range): Entries {
  return range.reverse === true ? entriesReversed(pages, range) : entriesOf(pages, range);
}

function* entriesOf(pages: Tree<Page>, { from, until, offset = 0 }: Range): Entries {
  const first = from === undefined ? undefined : pages.getPairOrNextLower(from)?.[0];
  let index = offset;
  for (const [start, page] of pages.entries(first)) {
    if (from !== undefined && start === first) index += page.indexFrom(from);
    for (; index < page.size; index++) {
      const key = page.keyAt(index);
      if (until !== undefined && compareKeys(key, until) >= 0) return;
      yield [key, page.entryAt(index)];
    }
    index -= page.size;
  }
}

function* entriesReversed(pages: Tree<Page>, { from, until, offset = 0 }: Range): Entries {
  const last = until === undefined ? undefined : pages.getPairOrNextLower(until)?.[0];
  if (until !== undefined && last === undefined) return;
  let index = -1 - offset;
  for (const [start, page] of pages.entriesReversed(last)) {
    index += until !== undefined && start === last ? page.indexFrom(until) : page.size;
    for (; index >= 0; index--) {
      const key = page.keyAt(index);
      if (from !== undefined && compareKeys(key, from) < 0) return;
      yield [key, page.entryAt(index)];
    }
  }
}
