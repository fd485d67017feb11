interface TreapNode<Item> {
  readonly item: Item;
  /** A node ranks above its children, which keeps the tree balanced: ranks are as good as random. */
  readonly rank: number;
  /** Size of the item. */
  readonly itemBytes: number;
  /** Number and total size of the items in this node and below it. */
  readonly size: number;
  readonly bytes: number;
  readonly left: Treap<Item>;
  readonly right: Treap<Item>;
}

type Treap<Item> = TreapNode<Item> | undefined;

/**
 * Items by position, in a treap whose nodes never change (Seidel and Aragon, "Randomized Search Trees", 1996). Every operation takes
 * O(log n); a clone takes O(1).
 */
export class ItemSequence<Item> {
  #root: Treap<Item>;
  #inserted = 0;

  get size(): number {
    return sizeOf(this.#root);
  }

  /** Total size of the items, as it was given for each of them. */
  get bytes(): number {
    return bytesOf(this.#root);
  }

  get(index: number): Item | undefined {
    let node = this.#root;
    let left = index;
    while (node !== undefined) {
      const before = sizeOf(node.left);
      if (left === before) return node.item;
      if (left < before) node = node.left;
      else {
        left -= before + 1;
        node = node.right;
      }
    }
    return undefined;
  }

  /** The number of items at the start for which `isBefore` holds. It must not hold for any later item. */
  count(isBefore: (item: Item) => boolean): number {
    let node = this.#root;
    let counted = 0;
    while (node !== undefined) {
      if (isBefore(node.item)) {
        counted += sizeOf(node.left) + 1;
        node = node.right;
      } else node = node.left;
    }
    return counted;
  }

  insert(index: number, item: Item, itemBytes: number): void {
    const [before, after] = split(this.#root, index);
    const added = nodeOf({ item, itemBytes, rank: rankOf(this.#inserted++) }, undefined, undefined);
    this.#root = merge(merge(before, added), after);
  }

  replace(index: number, item: Item, itemBytes: number): void {
    this.#root = replaced(this.#root, index, { item, itemBytes });
  }

  /** Deletes up to `count` items from `index` on. */
  delete(index: number, count = 1): void {
    const [before, rest] = split(this.#root, index);
    this.#root = merge(before, split(rest, count)[1]);
  }

  /** Yields the current items from `index` on. Later changes do not affect the iteration. */
  *items(index = 0): Generator<Item, undefined, void> {
    const waiting: TreapNode<Item>[] = [];
    let left = index;
    const descend = (from: Treap<Item>): void => {
      let node = from;
      while (node !== undefined) {
        const before = sizeOf(node.left);
        if (left <= before) {
          waiting.push(node);
          node = node.left;
        } else {
          left -= before + 1;
          node = node.right;
        }
      }
    };
    descend(this.#root);
    for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
      yield node.item;
      left = 0;
      descend(node.right);
    }
  }

  clone(): ItemSequence<Item> {
    const clone = new ItemSequence<Item>();
    clone.#root = this.#root;
    clone.#inserted = this.#inserted;
    return clone;
  }
}

function sizeOf(tree: Treap<unknown>): number {
  return tree === undefined ? 0 : tree.size;
}

function bytesOf(tree: Treap<unknown>): number {
  return tree === undefined ? 0 : tree.bytes;
}

function nodeOf<Item>(
  { item, itemBytes, rank }: Pick<TreapNode<Item>, 'item' | 'itemBytes' | 'rank'>,
  left: Treap<Item>,
  right: Treap<Item>,
): TreapNode<Item> {
  const size = sizeOf(left) + sizeOf(right) + 1;
  return { item, itemBytes, rank, size, bytes: bytesOf(left) + bytesOf(right) + itemBytes, left, right };
}

function merge<Item>(a: Treap<Item>, b: Treap<Item>): Treap<Item> {
  if (a === undefined || b === undefined) return a ?? b;
  return a.rank > b.rank ? nodeOf(a, a.left, merge(a.right, b)) : nodeOf(b, merge(a, b.left), b.right);
}

/** The first `count` items, and the others. */
function split<Item>(tree: Treap<Item>, count: number): [Treap<Item>, Treap<Item>] {
  if (tree === undefined || count <= 0) return [undefined, tree];
  if (count >= tree.size) return [tree, undefined];
  const before = sizeOf(tree.left);
  if (count <= before) {
    const [first, rest] = split(tree.left, count);
    return [first, nodeOf(tree, rest, tree.right)];
  }
  const [first, rest] = split(tree.right, count - before - 1);
  return [nodeOf(tree, tree.left, first), rest];
}

function replaced<Item>(
  tree: Treap<Item>,
  index: number,
  content: Pick<TreapNode<Item>, 'item' | 'itemBytes'>,
): Treap<Item> {
  if (tree === undefined) return undefined;
  const { rank, left, right } = tree;
  const before = sizeOf(left);
  if (index === before) return nodeOf({ ...content, rank }, left, right);
  return index < before
    ? nodeOf(tree, replaced(left, index, content), right)
    : nodeOf(tree, left, replaced(right, index - before - 1, content));
}

/** Spreads consecutive numbers over 30 bits (the finalizer of MurmurHash3). V8 would allocate an object for a larger one. */
function rankOf(number: number): number {
  let hash = (number + 1) | 0;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 2;
}
