import { array, assert, constantFrom, integer, nat, property, record, uint8Array } from 'fast-check';
import { Uint8ArrayList } from 'uint8arraylist';
import { describe, expect, it } from 'vitest';
import { DATA, encodeFrame, type FrameHeader, FrameReader } from '../../../src/libp2p/yamux/frames.ts';

const WINDOW_UPDATE = 1;
const [SYN, ACK, FIN, RST] = [1, 2, 4, 8];

/** Returns the frames that a reader reports for some chunks. */
function read(chunks: Iterable<Uint8Array>): (FrameHeader & { readonly data: number[] | undefined })[] {
  const frames: ReturnType<typeof read> = [];
  const reader = new FrameReader((header, data) => frames.push({ ...header, data: data && [...data] }));
  for (const chunk of chunks) reader.push(chunk);
  return frames;
}

/** What a frame means for its stream, in the order in which it takes effect. */
function effectsOf({ type, flag, streamID, length, data }: ReturnType<typeof read>[number]): string[] {
  const flagsOf = (bits: readonly number[]) => bits.filter((bit) => flag & bit).map((bit) => `flag ${bit}`);
  if (type === DATA) expect(data).toHaveLength(length);
  const content = type === DATA ? (data ?? []).map((byte) => `byte ${byte}`) : [`type ${type}, ${length}`];
  return [...flagsOf([SYN, ACK]), ...content, ...flagsOf([FIN, RST])].map((each) => `${streamID}: ${each}`);
}

describe('frames of Yamux', () => {
  it('have the layout of the specification', () => {
    const header = { type: DATA, flag: SYN | FIN, streamID: 0x8001_0203, length: 3 };
    const frame = encodeFrame(header, [Uint8Array.of(7), Uint8Array.of(8, 9)]);
    expect([...frame.subarray()]).toEqual([0, 0, 0, 5, 0x80, 1, 2, 3, 0, 0, 0, 3, 7, 8, 9]);
  });

  it('have the same effects wherever the bytes are divided', async () => {
    const uint32 = integer({ min: 0, max: 0xffff_ffff });
    const frame = record({
      type: constantFrom(DATA, DATA, WINDOW_UPDATE),
      flag: nat(15),
      streamID: uint32,
      value: uint32,
      bytes: uint8Array({ maxLength: 40 }),
    });
    await assert(
      property(array(frame), array(nat(30)), (given, cuts) => {
        const frames = given.map(({ value, bytes, ...header }) =>
          header.type === DATA ? { ...header, length: bytes.length, bytes } : { ...header, length: value },
        );
        const sent = new Uint8ArrayList(
          ...frames.map((each) => encodeFrame(each, 'bytes' in each ? [each.bytes] : undefined)),
        ).subarray();
        let offset = 0;
        const chunks = [...cuts, sent.length].map((length) => {
          offset += length;
          return sent.subarray(offset - length, offset);
        });
        const expected = frames.map((each) => ({
          ...each,
          data: 'bytes' in each ? [...each.bytes] : undefined,
        }));
        expect(read(chunks).flatMap(effectsOf)).toEqual(expected.flatMap(effectsOf));
      }),
    );
  });

  it('are reported before all of their data has arrived', () => {
    const header = { type: DATA, flag: 0, streamID: 1, length: 0xffff_ffff };
    expect(read([encodeFrame(header).subarray(), Uint8Array.of(1, 2)])).toEqual([
      { ...header, length: 2, data: [1, 2] },
    ]);
  });

  it('are refused with another version', () => {
    expect(() => read([new Uint8Array(12).fill(1)])).toThrow('version 1 of Yamux');
  });
});
