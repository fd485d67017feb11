import type { Page } from './page.ts';

/** A page, with the number and the size of its entries when it was added to the sequence. */
interface Content {
  readonly page: Page;
  readonly pageSize: number;
  readonly pageBytes: number;
  /** A node ranks above its children, which keeps the tree balanced: ranks are as good as random. */
  readonly rank: number;
}

interface TreapNode extends Content {
  /** Number and total size of the entries in this node and below it. */
  readonly size: number;
  readonly bytes: number;
  readonly left: Treap;
  readonly right: Treap;
}

type Treap = TreapNode | undefined;

/** A page of a sequence. It stays valid when the page changes, so that the page can be replaced afterwards. */
export interface PageSpan {
  readonly page: Page;
  /** Index of its first entry. */
  readonly start: number;
  /** Index after its last entry. */
  readonly end: number;
}

/**
 * Pages by the indices of their entries, in a treap whose nodes never change (Seidel and Aragon, "Randomized Search Trees", 1996). Every
 * operation takes O(log n); a clone takes O(1).
 *
 * Invariant: no page is empty.
 */
export class PageSequence {
  #root: Treap;
  #inserted = 0;

  /** Number of entries. */
  get size(): number {
    return sizeOf(this.#root);
  }

  /** Sum of {@link Page.dataBytes}. */
  get bytes(): number {
    return bytesOf(this.#root);
  }

  /** Returns the page that has the entry at an index. */
  at(index: number): PageSpan | undefined {
    let node = this.#root;
    let skipped = 0;
    while (node !== undefined) {
      const start = skipped + sizeOf(node.left);
      const end = start + node.pageSize;
      if (index >= start && index < end) return { page: node.page, start, end };
      if (index >= end) skipped = end;
      node = index >= end ? node.right : node.left;
    }
    return undefined;
  }

  /** Returns the last page for which `isBefore` holds. It must hold for all earlier pages. */
  findLast(isBefore: (page: Page) => boolean): PageSpan | undefined {
    let node = this.#root;
    let found: PageSpan | undefined;
    while (node !== undefined) {
      if (isBefore(node.page)) {
        const start = (found?.end ?? 0) + sizeOf(node.left);
        found = { page: node.page, start, end: start + node.pageSize };
        node = node.right;
      } else node = node.left;
    }
    return found;
  }

  /** Replaces whole pages by others, and leaves out empty ones. A page that has changed must be replaced by itself. */
  replace({ start, end }: Pick<PageSpan, 'start' | 'end'>, pages: readonly Page[]): void {
    const [before, rest] = split(this.#root, start);
    let tree = before;
    for (const page of pages) {
      if (page.size === 0) continue;
      const rank = rankOf(this.#inserted++);
      const content = { page, pageSize: page.size, pageBytes: page.dataBytes, rank };
      tree = merge(tree, nodeOf(content, undefined, undefined));
    }
    this.#root = merge(tree, split(rest, end - start)[1]);
  }

  clone(): PageSequence {
    const clone = new PageSequence();
    clone.#root = this.#root;
    clone.#inserted = this.#inserted;
    return clone;
  }
}

function sizeOf(tree: Treap): number {
  return tree === undefined ? 0 : tree.size;
}

function bytesOf(tree: Treap): number {
  return tree === undefined ? 0 : tree.bytes;
}

function nodeOf({ page, pageSize, pageBytes, rank }: Content, left: Treap, right: Treap): TreapNode {
  const size = sizeOf(left) + sizeOf(right) + pageSize;
  const bytes = bytesOf(left) + bytesOf(right) + pageBytes;
  return { page, pageSize, pageBytes, rank, size, bytes, left, right };
}

function merge(a: Treap, b: Treap): Treap {
  if (a === undefined || b === undefined) return a ?? b;
  return a.rank > b.rank ? nodeOf(a, a.left, merge(a.right, b)) : nodeOf(b, merge(a, b.left), b.right);
}

/** The pages with the first `count` entries, and the others. */
function split(tree: Treap, count: number): [Treap, Treap] {
  if (tree === undefined || count <= 0) return [undefined, tree];
  if (count >= tree.size) return [tree, undefined];
  const before = sizeOf(tree.left);
  if (count <= before) {
    const [first, rest] = split(tree.left, count);
    return [first, nodeOf(tree, rest, tree.right)];
  }
  const [first, rest] = split(tree.right, count - before - tree.pageSize);
  return [nodeOf(tree, tree.left, first), rest];
}

/** Spreads consecutive numbers over 30 bits (the finalizer of MurmurHash3). V8 would allocate an object for a larger one. */
function rankOf(number: number): number {
  let hash = (number + 1) | 0;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 2;
}
