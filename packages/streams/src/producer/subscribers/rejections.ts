import { type PeerId, setNewest } from '@mosaik/primitives';

/** Maximum number of refused peers to remember for `why()`. */
const REMEMBERED_MAX = 256;

/** Peers whose last subscription was refused, with the code. */
export class Rejections {
  readonly #codes = new Map<PeerId, number>();

  get size(): number {
    return this.#codes.size;
  }

  add(peer: PeerId, code: number): void {
    setNewest(this.#codes, peer, code, REMEMBERED_MAX);
  }

  delete(peer: PeerId): void {
    this.#codes.delete(peer);
  }

  /** Number of peers that were refused with `code`. */
  countOf(code: number): number {
    let count = 0;
    for (const given of this.#codes.values()) if (given === code) count++;
    return count;
  }
}
