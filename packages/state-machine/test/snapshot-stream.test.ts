import { equalBytes, freeMemory, systemRuntime } from '@mosaik/primitives';
import { countPerTurn } from '@mosaik/testing';
import { expect, it } from 'vitest';
import { StreamReader, writeStream } from '../src/applier/snapshot-stream.ts';

async function* freedAfterUse(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
  for await (const chunk of chunks) {
    yield chunk;
    freeMemory(chunk);
  }
}

it('reads parts that span several chunks, if each chunk is freed when the next one is requested', async () => {
  const parts = [Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8), new Uint8Array(0), Uint8Array.of(9)];
  const reader = new StreamReader(freedAfterUse(writeStream(Uint8Array.of(7, 7), parts, 3)));
  expect(await reader.header()).toEqual(Uint8Array.of(7, 7));
  expect(await Array.fromAsync(reader.chunks())).toEqual(parts);
});

it('reads a header that is larger than the largest chunk of a state machine', async () => {
  const header = new Uint8Array(17 * 1024 * 1024);
  for (let at = 0; at < header.length; at += 1_001) header[at] = at;
  const reader = new StreamReader(freedAfterUse(writeStream(header, [], 100_000)));
  expect(equalBytes(await reader.header(), header)).toBe(true);
  expect(await Array.fromAsync(reader.chunks())).toEqual([]);
});

it('lets other events run between thousands of tiny chunks', async () => {
  const read = countPerTurn(systemRuntime);
  const tiny = Iterator.from(Array.from({ length: 10_000 })).map(() => {
    read.count();
    return Uint8Array.of(1);
  });
  await Array.fromAsync(writeStream(new Uint8Array(0), tiny, 256 * 1024, systemRuntime));
  expect(read.max).toBeLessThan(5_000);
});
