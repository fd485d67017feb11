import { type Runtime, randomInt, sleep } from '@mosaik/primitives';
import { expect } from 'vitest';
import type { HeldLock } from '../../../src/index.ts';
import { inWorld } from '../../support/cluster.ts';
import { Members } from './members.ts';
import type { AnySubject } from './subject.ts';

const COUNTED_MS = 500;
/** Number of updates that must follow the last fault. The faults may prevent all earlier ones. */
const RECOVERED_UPDATES = 5;

/** The rights of a process that holds a lock or leads. */
export type Hold = Pick<HeldLock, 'signal' | 'token'>;

/** Mutual exclusion by a lock or an election. */
export interface Exclusion<Handle> {
  readonly definition: AnySubject['definition'];
  /** Runs `work` once this process may use the resource. */
  use(handle: Handle, work: (hold: Hold) => Promise<void>): Promise<void>;
}

/** A counter outside of the network. Clients read it and write it back, so two clients at once could lose an update. */
class Counter {
  readonly #isFenced: boolean;
  #largest = 0;
  #value = 0;
  updates = 0;

  constructor(isFenced: boolean) {
    this.#isFenced = isFenced;
  }

  /** Returns undefined if a later holder of the lock has used the counter. */
  read(token: number): number | undefined {
    if (this.#isFenced && token < this.#largest) return undefined;
    this.#largest = Math.max(token, this.#largest);
    return this.#value;
  }

  write(token: number, value: number): void {
    if (this.read(token) === undefined) return;
    expect(value, 'an update was lost').toBe(this.#value + 1);
    this.#value = value;
    this.updates++;
  }
}

/** Uses the counter until the hold is lost. A suspended process notices the loss only after its next write. */
async function count(counter: Counter, { signal, token }: Hold, runtime: Runtime): Promise<void> {
  while (!signal.aborted && runtime.random() < 0.9) {
    const value = counter.read(token);
    await sleep(runtime, COUNTED_MS * runtime.random());
    if (value !== undefined) counter.write(token, value + 1);
  }
}

export interface ContentionOptions {
  readonly seed: number;
  /** Whether the counter refuses old tokens. Default true. */
  readonly isFenced?: boolean;
  readonly faultCount?: number;
}

/** Three processes use a counter, one at a time, while they crash, are suspended and disconnected. Returns the number of updates. */
export async function contend<Handle>(
  { definition, use }: Exclusion<Handle>,
  { seed, isFenced = true, faultCount = 8 }: ContentionOptions,
): Promise<number> {
  const counter = new Counter(isFenced);
  await inWorld({ seed }, async (world) => {
    let isOver = false;
    const run = async (handle: Handle, runtime: Runtime): Promise<void> => {
      try {
        while (!isOver) await use(handle, (hold) => count(counter, hold, runtime));
      } catch (thrown) {
        // At the end, the collection is closed while this process waits.
        if (!isOver) throw thrown;
      }
    };
    const members = new Members(world, { definition, contents: () => [], replay: () => [] }, run);
    await members.start();
    const { runtime, faults, hosts } = world;
    for (let fault = 0; fault < faultCount; fault++) {
      const host = hosts[randomInt(runtime, hosts.length)]!;
      const draw = runtime.random();
      if (draw < 0.3) await members.crash({ isLeader: draw < 0.15 });
      else if (draw < 0.7) host.stall(10_000 * runtime.random());
      else faults.isolate(host);
      await world.sleep(5_000 * runtime.random());
      faults.clear();
    }
    await members.untilWhole();
    const { updates } = counter;
    await world.until(() => counter.updates > updates + RECOVERED_UPDATES, { withinMs: 60_000 });
    isOver = true;
    await members.close();
  });
  return counter.updates;
}
