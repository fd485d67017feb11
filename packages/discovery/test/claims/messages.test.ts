import { DecodeError, uniqueId } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ClaimMessage, claimCodec } from '../../src/claims/messages.ts';

const ids = fc.nat(50).map((number) => uniqueId(`claim ${number}`));

const messages: fc.Arbitrary<ClaimMessage> = fc.oneof(
  fc.record({
    kind: fc.constant('request' as const),
    process: fc.nat(),
    atMs: fc.nat(),
    isDesignated: fc.boolean(),
    inquiries: fc.array(
      fc.record({
        key: ids,
        isReady: fc.boolean(),
        isDurable: fc.boolean(),
        ignoresAway: fc.boolean(),
        isNew: fc.boolean(),
      }),
    ),
    returned: fc.array(ids),
  }),
  fc.record({ kind: fc.constant('starting' as const), missing: fc.nat(), waitMs: fc.nat() }),
);

describe('a message about claims', () => {
  it('is decoded as it was encoded', async () => {
    await fc.assert(
      fc.property(messages, (message) => {
        expect(claimCodec.decode(claimCodec.encode(message))).toEqual(message);
      }),
    );
  });

  it('throws a DecodeError for random bytes, unless they are a message', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        try {
          claimCodec.decode(bytes);
        } catch (thrown) {
          expect(thrown).toBeInstanceOf(DecodeError);
        }
      }),
    );
  });
});
