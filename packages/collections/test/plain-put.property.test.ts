import { encodeCbor, runAtOnce } from '@mosaik/primitives';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { commandOf, WriteRequest } from '../src/replica/writes.ts';
import { type Command, type CommandOperation, commandCodec } from '../src/state/command.ts';
import { GroupState, type OnChange } from '../src/state/group-state.ts';
import { decodePlainPut } from '../src/state/plain-put.ts';
import { captureState } from '../src/state/snapshot.ts';

const text = fc.oneof(
  fc.constantFrom('', 'a', 'é', 'Ã©', '\uFEFFa'),
  fc.string({ maxLength: 300, size: 'max' }),
);
const encodedPut = fc
  .record({
    by: text,
    name: text,
    key: fc.oneof(text, fc.integer()),
    value: fc.uint8Array({ maxLength: 300, size: 'max' }),
  })
  .map(({ by, name, key, value }) =>
    commandCodec.encode(commandOf(new WriteRequest(name, [{ type: 'put', key, value }], []), by, 'lineage')),
  );

/** Decodes a command in the middle of other bytes, as in a log entry. */
function decodeInEntry(command: Uint8Array, following: Uint8Array): Command | undefined {
  return decodePlainPut(Buffer.concat([Uint8Array.of(0), command, following]), 1, 1 + command.length);
}

function outcomeOf(work: () => unknown): unknown {
  try {
    return work();
  } catch (thrown) {
    return thrown;
  }
}

it('the fast decoder reads the puts that a handle sends', () =>
  fc.assert(
    fc.property(encodedPut, (put) => {
      expect(decodeInEntry(put, put)).toStrictEqual(commandCodec.decode(put));
    }),
  ));

it('the fast decoder accepts a damaged put only if the general decoder returns the same command', {
  tags: 'slow',
}, async () => {
  const damage = fc.tuple(fc.nat(), fc.nat(2), fc.uint8Array({ maxLength: 2 }));
  await fc.assert(
    fc.property(encodedPut, damage, (put, [place, removed, added]) => {
      const damaged = Uint8Array.from([...put].toSpliced(place % put.length, removed, ...added));
      const decoded = decodeInEntry(damaged, put);
      if (decoded !== undefined) expect(decoded).toStrictEqual(commandCodec.decode(damaged));
    }),
    { numRuns: 5_000 },
  );
});

it.for([
  '6161',
  '780161',
  '7b000000000000000161',
  '7f6161ff',
  '61ff',
  '1800',
  '1bffffffffffffffff',
  '1c',
  '3b001fffffffffffff',
])('both decoders agree about a put whose texts and key are the unusual item %s', (item) => {
  const put = { by: 'a', if: [], do: [{ in: 'a', type: 'put', key: 'a', value: new Uint8Array(1) }] };
  const hex = Buffer.from(encodeCbor(put)).toString('hex');
  for (const { index } of hex.matchAll(/6161/g)) {
    const bytes = new Uint8Array(Buffer.from(hex.slice(0, index) + item + hex.slice(index + 4), 'hex'));
    expect(outcomeOf(() => commandCodec.inPlace?.decodeWithin(bytes, 0, bytes.length))).toStrictEqual(
      outcomeOf(() => commandCodec.decode(bytes)),
    );
  }
});

function createMember() {
  const state = new GroupState();
  const limits = { version: 1, maxEntries: 4, maxBytes: 40, whenFull: 'reject' } as const;
  for (const kind of ['map', 'list'] as const)
    state.apply(
      { by: 'a', if: [], do: [{ in: kind, type: 'create', kind, limits, lineage: 'a', epoch: 0 }] },
      ++state.at,
    );
  const changes: unknown[] = [];
  const onChange: OnChange = (change) =>
    changes.push(
      'count' in change
        ? change.count
        : { ...change, before: change.before?.value, after: change.after?.value },
    );
  /** Returns everything that other code can observe. */
  const observe = (work: () => unknown) => {
    state.touched = new Set();
    return [outcomeOf(work), [...captureState(state)], changes.splice(0), state.touched];
  };
  return { state, onChange, observe };
}

it('a plain put has the same effect with and without slices', async () => {
  const [key, name] = [fc.nat(5), fc.constantFrom('map', 'map', 'map', 'list', 'missing')];
  const put = { in: name, type: fc.constant('put'), key, value: fc.uint8Array({ maxLength: 12 }) };
  const operation = fc.oneof(
    { weight: 6, arbitrary: fc.record(put) },
    fc.record({ ...put, lease: fc.constant({ forMs: 5 }) }),
    fc.record({ in: name, type: fc.constant('delete'), key }),
  ) as fc.Arbitrary<CommandOperation>;
  const step = fc.tuple(operation, fc.constantFrom('a', 'b'), fc.nat(1e9));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
      const [direct, sliced] = [createMember(), createMember()];
      for (const [one, by, nowMs] of steps) {
        const [command, at] = [{ by, if: [], do: [one] }, direct.state.at + 1];
        expect(direct.observe(() => direct.state.apply(command, at, direct.onChange, nowMs))).toEqual(
          sliced.observe(() => runAtOnce(sliced.state.applyInSlices(command, at, sliced.onChange, nowMs))),
        );
      }
    }),
  );
});
