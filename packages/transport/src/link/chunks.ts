/** Divides chunks after a number of bytes. */
export function splitAt(
  chunks: readonly Uint8Array[],
  bytes: number,
): [first: Uint8Array[], rest: Uint8Array[]] {
  const [first, rest]: [Uint8Array[], Uint8Array[]] = [[], []];
  let left = bytes;
  for (const chunk of chunks) {
    if (left > 0) first.push(chunk.subarray(0, left));
    if (left < chunk.length) rest.push(chunk.subarray(Math.max(0, left)));
    left -= chunk.length;
  }
  return [first, rest];
}

/** Returns the number of bytes in all chunks. */
export function lengthOf(chunks: readonly Uint8Array[]): number {
  let length = 0;
  for (const chunk of chunks) length += chunk.length;
  return length;
}
