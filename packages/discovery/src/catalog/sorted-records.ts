import type { PeerId } from '@mosaik/primitives';
import type { PeerRecord } from './record.ts';

/** Maximum number of records in a page. A larger one is split. */
const PAGE_MAX = 128;

/** A page is replaced as a whole and never changed, so that clones can share it. It is never empty. */
export type RecordPage = readonly PeerRecord[];

interface PagePosition {
  /** Index of the page with the peer, or of the page into which it belongs. */
  readonly page: number;
  readonly index: number;
  readonly record: PeerRecord | undefined;
}

/**
 * Records in ascending order of their peer ids. A clone costs O(1), and a write to 10,000 records copies up to 300 references: one page, and
 * the list of pages if a clone shares it.
 */
export class SortedRecords {
  #pages: RecordPage[];
  #size: number;
  #isShared = false;

  constructor(pages: RecordPage[] = [], size = 0) {
    this.#pages = pages;
    this.#size = size;
  }

  get size(): number {
    return this.#size;
  }

  get pages(): readonly RecordPage[] {
    return this.#pages;
  }

  has(peer: PeerId): boolean {
    return this.get(peer) !== undefined;
  }

  get(peer: PeerId): PeerRecord | undefined {
    return this.#find(peer).record;
  }

  values(): readonly PeerRecord[] {
    return ([] as PeerRecord[]).concat(...this.#pages);
  }

  set(record: PeerRecord): void {
    const { page, index, record: before } = this.#find(record.entry.peer);
    const records = (this.#pages[page] ?? []).toSpliced(index, before === undefined ? 0 : 1, record);
    const half = records.length >> 1;
    this.#replace(
      page,
      records.length <= PAGE_MAX ? [records] : [records.slice(0, half), records.slice(half)],
    );
    if (before === undefined) this.#size++;
  }

  delete(peer: PeerId): void {
    const { page, index, record } = this.#find(peer);
    if (record === undefined) return;
    const records = (this.#pages[page] as RecordPage).toSpliced(index, 1);
    this.#replace(page, records.length === 0 ? [] : [records]);
    this.#size--;
  }

  /** Returns a copy. Later changes of one do not affect the other. */
  clone(): SortedRecords {
    const copy = new SortedRecords(this.#pages, this.#size);
    this.#isShared = true;
    copy.#isShared = true;
    return copy;
  }

  #find(peer: PeerId): PagePosition {
    const page = this.#pageOf(peer);
    const records = this.#pages[page] ?? [];
    let index = 0;
    for (let end = records.length; index < end;) {
      const middle = (index + end) >> 1;
      if ((records[middle] as PeerRecord).entry.peer < peer) index = middle + 1;
      else end = middle;
    }
    const record = records[index];
    return { page, index, record: record?.entry.peer === peer ? record : undefined };
  }

  /** Returns the last page that begins at or before a peer, or the first page. */
  #pageOf(peer: PeerId): number {
    let page = 0;
    for (let end = this.#pages.length; end - page > 1;) {
      const middle = (page + end) >> 1;
      if (((this.#pages[middle] as RecordPage)[0] as PeerRecord).entry.peer <= peer) page = middle;
      else end = middle;
    }
    return page;
  }

  #replace(page: number, pages: readonly RecordPage[]): void {
    if (this.#isShared) this.#pages = this.#pages.toSpliced(page, 1, ...pages);
    else this.#pages.splice(page, 1, ...pages);
    this.#isShared = false;
  }
}
