import type { Runtime } from './runtime/index.ts';

/** The share of one object in a {@link MemoryBudget}. */
export interface MemoryAccount {
  /** Reports the memory that the object uses, in bytes. Report 0 when the object is closed. */
  set(bytes: number): void;
}

interface Usage {
  bytes: number;
  /** The total growth of all objects when this one grew last, in bytes. */
  grewAt: number;
  readonly shrink: () => void;
}

/** Share of the limit by which other objects have grown when an unchanged one counts as idle. */
const IDLE_AFTER_SHARE = 1 / 4;
/** Share of the limit that idle objects may keep while others need memory. */
const IDLE_SHARE_MAX = 1 / 2;

/** A memory limit that many objects share for discardable data. Above the limit, the largest ones shrink, or idle ones if they have most of it. */
export class MemoryBudget {
  readonly #maxBytes: number;
  /** The usages above 0. */
  readonly #usages = new Set<Usage>();
  #bytes = 0;
  #grownBytes = 0;
  #isShrinking = false;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** @param shrink frees a part of the object's memory, and reports the rest. It runs inside `set` of any account. */
  open(shrink: () => void): MemoryAccount {
    const usage: Usage = { bytes: 0, grewAt: 0, shrink };
    return { set: (bytes) => this.#set(usage, bytes) };
  }

  #set(usage: Usage, bytes: number): void {
    if (bytes === 0) this.#usages.delete(usage);
    else if (usage.bytes === 0) this.#usages.add(usage);
    if (bytes > usage.bytes) {
      this.#grownBytes += bytes - usage.bytes;
      usage.grewAt = this.#grownBytes;
    }
    this.#bytes += bytes - usage.bytes;
    usage.bytes = bytes;
    if (this.#bytes <= this.#maxBytes || this.#isShrinking) return;
    this.#isShrinking = true;
    try {
      while (this.#bytes > this.#maxBytes && this.#shrinkLargest());
    } finally {
      this.#isShrinking = false;
    }
  }

  /** Returns whether memory was freed. */
  #shrinkLargest(): boolean {
    const before = this.#bytes;
    const all = [...this.#usages];
    const idle = all.filter(({ grewAt }) => this.#grownBytes - grewAt > IDLE_AFTER_SHARE * this.#maxBytes);
    const idleBytes = idle.reduce((sum, { bytes }) => sum + bytes, 0);
    const largest = (idleBytes > IDLE_SHARE_MAX * this.#maxBytes ? idle : all).reduce((a, b) =>
      b.bytes > a.bytes ? b : a,
    );
    largest.shrink();
    return this.#bytes < before;
  }
}

/** Returns a function that gives one budget to each runtime. All nodes of a process thus share it, and simulated hosts do not. */
export function budgetPerRuntime(maxBytes: number): (runtime: Runtime) => MemoryBudget {
  const budgets = new WeakMap<Runtime, MemoryBudget>();
  return (runtime) => {
    const budget = budgets.get(runtime) ?? new MemoryBudget(maxBytes);
    budgets.set(runtime, budget);
    return budget;
  };
}
