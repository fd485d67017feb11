import type { PeerId } from '@mosaik/primitives';
import type { LogIndex, MemberId, Message, Term } from '@mosaik/raft';
import { manifestOf } from '@mosaik/raft-log/manifest';
import { describe, expect, it, vi } from 'vitest';
import type { Bond } from '../../src/bonds/bond.ts';
import { MESSAGE_HEAD_BYTES } from '../../src/bonds/codec.ts';
import type { MemberContext } from '../../src/member/context.ts';
import { Router } from '../../src/member/router.ts';
import { encodeGroupMessage, type GroupMessage } from '../../src/wire/messages.ts';

const [from, to] = ['a', 'b'].map((digit) => digit.repeat(96) as MemberId) as [MemberId, MemberId];
const index = 1 as LogIndex;
const term = 5 as Term;
const last = { index, term };
const header = { from, to, term };
const bytes = new Uint8Array(32);

const raftMessages: { readonly [Type in Message['type']]: Message & { readonly type: Type } } = {
  preVoteRequest: { ...header, type: 'preVoteRequest', last },
  preVoteResponse: { ...header, type: 'preVoteResponse', granted: true },
  voteRequest: { ...header, type: 'voteRequest', last, isTransfer: true },
  voteResponse: { ...header, type: 'voteResponse', granted: true },
  append: { ...header, type: 'append', previous: last, entries: [], commit: index },
  appendResponse: { ...header, type: 'appendResponse', match: index },
  heartbeat: { ...header, type: 'heartbeat', commit: index, match: index, round: 1 },
  heartbeatResponse: { ...header, type: 'heartbeatResponse', round: 1, match: index },
  catchUp: { ...header, type: 'catchUp', commit: index },
  timeoutNow: { ...header, type: 'timeoutNow' },
  readRequest: { ...header, type: 'readRequest', context: 1, epoch: 1 },
  readResponse: { ...header, type: 'readResponse', context: 1, epoch: 1, index },
};

const meta = { ...last, configuration: { voters: [from], learners: [] } };
const messages: { readonly [Kind in Exclude<GroupMessage['kind'], 'raft'>]: GroupMessage & { kind: Kind } } =
  {
    forward: { kind: 'forward', records: new Uint8Array(0) },
    forwardRefused: { kind: 'forwardRefused' },
    rangeAsk: { kind: 'rangeAsk', id: 1 },
    range: { kind: 'range', id: 1, held: { base: index, commit: index, term, snapshot: index } },
    entriesAsk: { kind: 'entriesAsk', id: 1, from: index, to: index },
    entries: { kind: 'entries', id: 1, from: index, entries: [] },
    manifestAsk: { kind: 'manifestAsk', id: 1 },
    manifest: { kind: 'manifest', id: 1, offer: { meta, term, manifest: manifestOf(1, [bytes]) } },
    chunkAsk: { kind: 'chunkAsk', id: 1, index, position: 0 },
    chunk: { kind: 'chunk', id: 1, chunk: bytes },
    stateHash: { kind: 'stateHash', index, hash: bytes },
    quiesce: { kind: 'quiesce', term, index },
    awake: { kind: 'awake' },
    acknowledged: { kind: 'acknowledged', member: from, term, index },
    latencyAsk: { kind: 'latencyAsk', requests: [] },
    latency: { kind: 'latency', latencyMs: 1 },
    released: { kind: 'released', term },
  };

/** Delivers a message to a member in a term. Returns whether the member has looked at its content. */
function isHandled(
  message: GroupMessage,
  { isWriter, term: own = term }: { isWriter: boolean; term?: number },
): boolean {
  const isOurs = vi.fn(() => false);
  const member = {
    peers: { get: () => ({ status: { member: from } }) },
    incarnation: { member: to },
    works: { replica: { status: { term: own } } },
    isOurs,
  };
  const router = new Router(
    member as unknown as MemberContext,
    { onMalformed: () => {} } as ConstructorParameters<typeof Router>[1],
  );
  const payload = encodeGroupMessage(1, { from, to }, message).subarray(MESSAGE_HEAD_BYTES);
  router.deliver({ peer: 'a'.repeat(64) as PeerId, isWriter } as Bond, payload);
  return isOurs.mock.calls.length > 0;
}

const all = [
  ...Object.values(raftMessages).map((message) => [message.type, { kind: 'raft', message }] as const),
  ...Object.entries(messages),
] as readonly (readonly [string, GroupMessage])[];

describe('a member that may only read', () => {
  it('is ignored when it sends anything but the acknowledgements and requests of a learner', () => {
    expect(all.filter(([, message]) => !isHandled(message, { isWriter: true }))).toEqual([]);
    const handled = all
      .filter(([, message]) => isHandled(message, { isWriter: false }))
      .map(([name]) => name);
    expect(handled.sort()).toEqual([
      'appendResponse',
      'awake',
      'chunkAsk',
      'entriesAsk',
      'heartbeatResponse',
      'manifestAsk',
      'rangeAsk',
      'readRequest',
    ]);
  });

  it('cannot depose the leader with a newer term', () => {
    const message = { kind: 'raft', message: raftMessages.heartbeatResponse } as const;
    expect(isHandled(message, { isWriter: true, term: 4 })).toBe(true);
    expect(isHandled(message, { isWriter: false, term: 4 })).toBe(false);
  });
});
