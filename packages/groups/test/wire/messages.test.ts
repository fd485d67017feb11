import { DecodeError } from '@mosaik/primitives';
import {
  type Entry,
  encodeConfiguration,
  type LogIndex,
  type LogPosition,
  type MemberId,
  type Message,
  type Term,
} from '@mosaik/raft';
import { manifestOf } from '@mosaik/raft-log/manifest';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MESSAGE_HEAD_BYTES } from '../../src/bonds/codec.ts';
import { decodeLineage, encodeLineage, type Lineage, type Recovery } from '../../src/wire/lineage.ts';
import { decodeGroupMessage, encodeGroupMessage, type GroupMessage } from '../../src/wire/messages.ts';
import { decodeStatus, encodeStatus, type MemberStatus } from '../../src/wire/status.ts';

const hex = (length: number): fc.Arbitrary<string> =>
  fc
    .array(fc.constantFrom(...'0123456789abcdef'), { minLength: length, maxLength: length })
    .map((all) => all.join(''));
const member = hex(96) as fc.Arbitrary<MemberId>;
const number = fc.oneof(fc.nat(), fc.maxSafeNat());
const index = fc.integer({ min: 0, max: 2 ** 50 }) as fc.Arbitrary<LogIndex>;
const term = number as fc.Arbitrary<Term>;
const position: fc.Arbitrary<LogPosition> = fc.record({ index, term });
const parties = fc.record({ from: member, to: member });

/** Entries after a position, with ascending terms. */
function entriesAfter(previous: LogPosition): fc.Arbitrary<Entry[]> {
  const kind = fc.constantFrom('command' as const, 'noop' as const);
  return fc.array(fc.record({ kind, data: fc.uint8Array({ maxLength: 40 }) }), { maxLength: 5 }).map((all) =>
    all.map(({ kind, data }, place) => ({
      index: (previous.index + 1 + place) as LogIndex,
      term: previous.term,
      kind,
      data,
    })),
  );
}

const body = fc.oneof(
  fc.record({ type: fc.constant('preVoteRequest' as const), last: position }),
  fc.record({
    type: fc.constantFrom('preVoteResponse' as const, 'voteResponse' as const),
    granted: fc.boolean(),
  }),
  fc.record({ type: fc.constant('voteRequest' as const), last: position, isTransfer: fc.boolean() }),
  position.chain((previous) =>
    fc.record({
      type: fc.constant('append' as const),
      previous: fc.constant(previous),
      commit: index,
      entries: entriesAfter(previous),
    }),
  ),
  fc.record(
    {
      type: fc.constant('appendResponse' as const),
      match: index,
      rejection: fc.record({ index, hint: position }),
    },
    { requiredKeys: ['type', 'match'] },
  ),
  fc.record({ type: fc.constant('heartbeat' as const), commit: index, match: index, round: number }),
  fc.record({ type: fc.constant('heartbeatResponse' as const), round: number, match: index }),
  fc.record({ type: fc.constant('catchUp' as const), commit: index }),
  fc.record({ type: fc.constant('timeoutNow' as const) }),
  fc.record({ type: fc.constant('readRequest' as const), context: number, epoch: number }),
  fc.record(
    { type: fc.constant('readResponse' as const), context: number, epoch: number, index },
    { requiredKeys: ['type', 'context', 'epoch'] },
  ),
);

const configuration = fc
  .uniqueArray(member, { maxLength: 4 })
  .map((all) => ({ voters: all.slice(0, 2).sort(), learners: all.slice(2).sort() }));

function message(between: { from: MemberId; to: MemberId }): fc.Arbitrary<GroupMessage> {
  const id = number;
  const bytes = fc.uint8Array({ maxLength: 60 });
  return fc.oneof(
    fc.tuple(body, term).map(([fields, term]) => ({
      kind: 'raft' as const,
      message: { ...between, term, ...fields } as Message,
    })),
    fc.record({ kind: fc.constant('forward' as const), records: bytes }),
    fc.record({ kind: fc.constant('forwardRefused' as const) }),
    fc.record({ kind: fc.constantFrom('rangeAsk' as const, 'manifestAsk' as const), id }),
    fc.record({
      kind: fc.constant('range' as const),
      id,
      held: fc.record({ base: index, commit: index, term, snapshot: index }),
    }),
    fc.record({ kind: fc.constant('entriesAsk' as const), id, from: index, to: index }),
    position.chain((previous) =>
      fc.record({
        kind: fc.constant('entries' as const),
        id,
        from: fc.constant((previous.index + 1) as LogIndex),
        entries: entriesAfter(previous),
      }),
    ),
    fc.record({
      kind: fc.constant('manifest' as const),
      id,
      offer: fc.option(
        fc.record({
          meta: fc.record({ index, term, configuration }),
          term,
          manifest: fc
            .tuple(number, fc.array(fc.uint8Array({ minLength: 32, maxLength: 32 }), { maxLength: 4 }))
            .map(([size, hashes]) => manifestOf(size, hashes)),
        }),
        { nil: undefined },
      ),
    }),
    fc.record({ kind: fc.constant('chunkAsk' as const), id, index, position: number }),
    fc.record({ kind: fc.constant('chunk' as const), id, chunk: bytes }),
    fc.record({ kind: fc.constant('quiesce' as const), term, index }),
    fc.constant({ kind: 'awake' as const }),
    fc.record({ kind: fc.constant('acknowledged' as const), member, term, index }),
    fc.record({
      kind: fc.constant('latencyAsk' as const),
      requests: fc.array(fc.record({ from: member, count: number }), { maxLength: 4 }),
    }),
    fc.record({ kind: fc.constant('latency' as const), latencyMs: number }),
    fc.record({ kind: fc.constant('released' as const), term }),
    fc.record({
      kind: fc.constant('stateHash' as const),
      index,
      hash: fc.uint8Array({ minLength: 32, maxLength: 32 }),
    }),
  );
}

const sent = parties.chain((between) => fc.tuple(fc.constant(between), message(between)));

describe('messages of a group', () => {
  it('are decoded as they were encoded', async () => {
    await fc.assert(
      fc.property(sent, ([between, value]) => {
        const payload = encodeGroupMessage(7, between, value).subarray(MESSAGE_HEAD_BYTES);
        expect(decodeGroupMessage(payload, between)).toEqual(value);
      }),
      { numRuns: 2_000 },
    );
  });

  it('of another log incarnation of either side are ignored', async () => {
    await fc.assert(
      fc.property(sent, member, ([between, value], other) => {
        fc.pre(
          other.slice(64, 72) !== between.to.slice(64, 72) &&
            other.slice(64, 72) !== between.from.slice(64, 72),
        );
        const payload = encodeGroupMessage(7, between, value).subarray(MESSAGE_HEAD_BYTES);
        expect(decodeGroupMessage(payload, { ...between, to: other })).toBeUndefined();
        expect(decodeGroupMessage(payload, { ...between, from: other })).toBeUndefined();
      }),
    );
  });

  it('that are damaged are decoded or refused', async () => {
    const damaged = fc.tuple(sent, fc.nat(), fc.nat(255), fc.nat(200));
    await fc.assert(
      fc.property(damaged, ([[between, value], at, to, cut]) => {
        const payload = encodeGroupMessage(7, between, value).slice(MESSAGE_HEAD_BYTES);
        payload[8 + (at % (payload.length - 8))] = to;
        try {
          decodeGroupMessage(payload.subarray(0, cut < 100 ? payload.length : cut), between);
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError);
        }
      }),
      { numRuns: 5_000 },
    );
  });

  it('with an invalid configuration are refused', () => {
    const between = { from: '0'.repeat(96) as MemberId, to: '1'.repeat(96) as MemberId };
    const append = (data: Uint8Array): Uint8Array => {
      const entry: Entry = { index: 1 as LogIndex, term: 1 as Term, kind: 'configuration', data };
      const previous = { index: 0 as LogIndex, term: 0 as Term };
      const message: Message = {
        type: 'append',
        ...between,
        term: 1 as Term,
        previous,
        commit: 0 as LogIndex,
        entries: [entry],
      };
      return encodeGroupMessage(1, between, { kind: 'raft', message }).subarray(MESSAGE_HEAD_BYTES);
    };
    const good = encodeConfiguration({ voters: [between.from], learners: [] });
    expect(decodeGroupMessage(append(good), between)).toMatchObject({ kind: 'raft' });
    expect(() => decodeGroupMessage(append(new Uint8Array(3)), between)).toThrow(DecodeError);
  });
});

describe('the records of members', () => {
  const recovery: fc.Arbitrary<Recovery> = fc.record({
    root: hex(32),
    epoch: fc.nat(),
    ends: fc.array(fc.record({ index, term }), { maxLength: 16 }),
  });
  const history: fc.Arbitrary<Lineage> = fc.record(
    { id: hex(32), foundedAtMs: fc.nat({ max: 2 ** 31 - 1 }), recovery },
    { requiredKeys: ['id', 'foundedAtMs'] },
  );
  const status: fc.Arbitrary<MemberStatus> = fc.record({
    member,
    lineage: fc.option(history, { nil: undefined }),
    isEstablished: fc.boolean(),
    knowsVoters: fc.boolean(),
    version: fc.integer({ min: 1, max: 1_000 }),
    activeVersion: fc.integer({ min: 1, max: 1_000 }),
    acknowledged: fc.array(fc.record({ member, term, index }), { maxLength: 32 }),
    ends: fc.array(fc.record({ index, term }), { maxLength: 16 }),
    preference: fc.constantFrom('normal' as const, 'reluctant' as const, 'observer' as const),
    isLeaving: fc.boolean(),
    isEphemeral: fc.boolean(),
    isCutOff: fc.boolean(),
    isLeaderless: fc.boolean(),
    isDiskStalled: fc.boolean(),
    cannotMigrate: fc.boolean(),
    hasBacklog: fc.boolean(),
    maxVoters: fc.nat(99),
    reach: fc.nat(1_000),
  });

  it('are decoded as they were encoded', async () => {
    await fc.assert(
      fc.property(status, (value) => void expect(decodeStatus(encodeStatus(value))).toEqual(value)),
    );
    await fc.assert(
      fc.property(history, (value) => void expect(decodeLineage(encodeLineage(value))).toEqual(value)),
    );
  });

  it('are decoded or refused if they contain anything else', async () => {
    const damaged = fc.tuple(status, fc.nat(), fc.nat(255)).map(([value, at, to]) => {
      const bytes = Uint8Array.from(encodeStatus(value));
      bytes[at % bytes.length] = to;
      return bytes;
    });
    await fc.assert(
      fc.property(fc.oneof(fc.uint8Array({ maxLength: 200 }), damaged), (bytes) => {
        for (const decode of [decodeStatus, decodeLineage])
          try {
            decode(bytes);
          } catch (error) {
            expect(error).toBeInstanceOf(DecodeError);
          }
      }),
      { numRuns: 3_000 },
    );
  });
});
