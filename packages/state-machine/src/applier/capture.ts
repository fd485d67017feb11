import { freeMemory, PACED, type Runtime, yieldNow } from '@mosaik/primitives';
import type { SnapshotChunks } from '../machine.ts';
import { type CapturedPiece, LiveChunks } from '../state-pieces.ts';

/** Reads large states in steps, between which other events run. */
export class Captures {
  readonly #runtime: Runtime | undefined;
  #running = 0;
  #steps = 0;

  /** @param runtime Without it, a state is read at once. */
  constructor(runtime: Runtime | undefined) {
    this.#runtime = runtime;
  }

  /** Whether a state is being read. It must not change in the meantime. */
  get isRunning(): boolean {
    return this.#running > 0;
  }

  /** Number of the steps in which the latest state was read. It is the same for equal states. */
  get steps(): number {
    return this.#steps;
  }

  /** Begins to read a state. Other chunks do not depend on it, and are returned unchanged. */
  begin(state: SnapshotChunks): SnapshotChunks {
    if (!(state instanceof LiveChunks)) {
      this.#steps = Number.isFinite(state.steps) ? (state.steps as number) : 0;
      return state;
    }
    return this.#runtime === undefined ? [...state] : this.#inSteps(state, this.#runtime);
  }

  #inSteps(state: LiveChunks, runtime: Runtime): SnapshotChunks {
    const reading = this.#read(state, runtime);
    // The reader of the chunks gets the error.
    reading.catch(() => {});
    const chunks = (async function* () {
      const pieces = (await reading).reverse();
      for (let piece = pieces.pop(); piece !== undefined; piece = pieces.pop()) {
        yield* piece.chunks;
        await yieldNow(runtime, PACED);
      }
      for (const _ of state.finalCheck) await yieldNow(runtime, PACED);
    })();
    return Object.assign(chunks, { freeChunk: freeMemory });
  }

  async #read(state: LiveChunks, runtime: Runtime): Promise<CapturedPiece[]> {
    const pieces: CapturedPiece[] = [];
    let [effort, steps] = [1, 0];
    this.#running++;
    try {
      for (const piece of state.pieces) {
        pieces.push(piece);
        effort += piece.effort;
        if (effort < 1) continue;
        effort = 0;
        steps++;
        await yieldNow(runtime, PACED);
      }
      this.#steps = steps;
      return pieces;
    } finally {
      this.#running--;
    }
  }
}
