import type { ByteReader, ByteSpan } from '@mosaik/primitives';

/** The commands of a run, within the bytes of their entry. A view is only created for a command that needs one. */
export class EncodedCommands implements Iterable<Uint8Array> {
  readonly bytes: Uint8Array;
  readonly length: number;
  /** The start and the end of each command. */
  readonly #bounds: number[];
  /** Reading these properties of `bytes` is a call into the engine. */
  readonly #buffer: ArrayBufferLike;
  readonly #byteOffset: number;
  #view: DataView | undefined;

  /**
   * Reads the number of commands, and each one with its length.
   *
   * @throws {DecodeError} when they end early.
   */
  constructor(reader: ByteReader) {
    this.bytes = reader.bytes;
    this.length = reader.count();
    this.#buffer = this.bytes.buffer;
    this.#byteOffset = this.bytes.byteOffset;
    this.#bounds = new Array(2 * this.length);
    for (let place = 0; place < this.length; place++) {
      const length = reader.varint();
      this.#bounds[2 * place] = reader.offset;
      reader.skip(length);
      this.#bounds[2 * place + 1] = reader.offset;
    }
  }

  startOf(place: number): number {
    return this.#bounds[2 * place] as number;
  }

  endOf(place: number): number {
    return this.#bounds[2 * place + 1] as number;
  }

  /** Returns a command without creating a view of it. */
  spanAt(place: number): ByteSpan {
    const { bytes } = this;
    this.#view ??= new DataView(this.#buffer, this.#byteOffset, bytes.length);
    return { bytes, start: this.startOf(place), end: this.endOf(place), view: this.#view };
  }

  /** Returns a view of a command. */
  at(place: number): Uint8Array {
    const start = this.startOf(place);
    return new Uint8Array(this.#buffer, this.#byteOffset + start, this.endOf(place) - start);
  }

  *[Symbol.iterator](): Generator<Uint8Array, void, void> {
    for (let place = 0; place < this.length; place++) yield this.at(place);
  }
}
