import { blake3 } from '@noble/hashes/blake3.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { idText } from './hex.ts';
import { ID_BYTES, idToBytes, textToBytes, type UniqueId } from './unique-id.ts';

/** Part of the algorithm. Changing it would change all derived ids. */
const CONTEXT = utf8ToBytes('mosaik 2026-11-22 derived id v1');
const TEXT_PART = 0x01;
const BYTES_PART = 0x02;
/** Length of the type byte and the content length. */
const FRAME_HEAD_BYTES = 5;

/** The hash function before its input. Copying it is faster than hashing the context for each id. */
let withContext: ReturnType<typeof blake3.create> | undefined;

/** A part from which an id is derived. Ids are used as strings. */
export type IdPart = string | Uint8Array;

/**
 * Derives an id from another id and a list of parts. The derivation is one-way, and gives the same result on all nodes.
 *
 * The algorithm is BLAKE3 in its `derive_key` mode with 32 bytes of output and the context string `mosaik 2026-11-22 derived id v1`. The
 * key material is the 32 bytes of `id`, followed by each part in order. A part consists of one type byte (`01` text, `02` bytes), the
 * length of its content as 4 bytes big-endian, and the content (text as UTF-8). Different lists of parts therefore never have the same key
 * material: `('ab', 'c')`, `('a', 'bc')`, `('abc')` and the corresponding bytes all give different ids. Without parts, the result still
 * differs from `id`.
 *
 * @throws {InvalidArgumentError} when a string has a lone surrogate.
 */
export function deriveId<Id extends UniqueId = UniqueId>(id: UniqueId, ...parts: readonly IdPart[]): Id {
  withContext ??= blake3.create({ context: CONTEXT });
  return idText(withContext.clone().update(frame(id, parts)).digest()) as Id;
}

function frame(id: UniqueId, parts: readonly IdPart[]): Uint8Array {
  const contents = parts.map((part) => (typeof part === 'string' ? textToBytes(part) : part));
  const size = contents.reduce((sum, content) => sum + FRAME_HEAD_BYTES + content.length, ID_BYTES);
  const material = new Uint8Array(size);
  const view = new DataView(material.buffer);
  material.set(idToBytes(id), 0);
  let offset = ID_BYTES;
  for (const [index, content] of contents.entries()) {
    view.setUint8(offset, typeof parts[index] === 'string' ? TEXT_PART : BYTES_PART);
    view.setUint32(offset + 1, content.length);
    material.set(content, offset + FRAME_HEAD_BYTES);
    offset += FRAME_HEAD_BYTES + content.length;
  }
  return material;
}
