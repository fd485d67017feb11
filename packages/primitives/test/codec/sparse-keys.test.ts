import { describe, expect, it } from 'vitest';
import { decodeCbor, encodeCbor } from '../../src/codec/index.ts';
import { heapBytesOf } from './heap.ts';

/** Decodes 900 copies of an item. Returns the memory that each of them takes, in bytes. */
function bytesOfEach(itemHex: string, decoding: string): number {
  const setup = `
    const bytes = Buffer.from('990384' + '${itemHex}'.repeat(900), 'hex');
    const records = cbor.decodeRecords(cbor.encodeCbor([['1000']]));`;
  return heapBytesOf(setup, decoding) / 900;
}

describe('an object with integers as keys', () => {
  it.each([
    ['a map with a string as key', 'a1643130303000', 'cbor.decodeCbor(bytes)'],
    ['a map with a number as key', 'a11903e800', 'cbor.decodeCbor(bytes)'],
    ['a map of indefinite length', 'bf1903e800ff', 'cbor.decodeCbor(bytes)'],
    ['a map in slices', 'a11903e800', 'finish(cbor.decodeCborInSlices(bytes))'],
    ['a record', 'c7820000', 'cbor.cborDecoder()(bytes, 0, bytes.length, records)'],
  ])('takes no memory for the integers below its key if it is decoded from %s', (_, itemHex, decoding) => {
    expect(bytesOfEach(itemHex, decoding)).toBeLessThan(1_000);
  });

  it('keeps its fields in any order of their keys', () => {
    const object = { 0: 0, 100: 1, 1000: 2, 1073741823: 3, '1e3': 4, name: 5 };
    expect(Object.entries(decodeCbor(encodeCbor(object)) as object)).toEqual(Object.entries(object));
    expect(decodeCbor(Buffer.from('a21a3fffffff011903e802', 'hex'))).toEqual({ 1073741823: 1, 1000: 2 });
  });
});
