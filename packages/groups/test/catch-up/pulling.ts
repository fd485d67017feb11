import type { CommittedRange, Entry, LogIndex, MemberId, Term } from '@mosaik/raft';
import { type LogStorage, memory, type SnapshotStage } from '@mosaik/raft-log';
import { hashChunk, manifestOf, type SnapshotManifest } from '@mosaik/raft-log/manifest';
import { createWorld, type World } from '@mosaik/testing';
import { Fetcher } from '../../src/catch-up/fetcher.ts';
import type { Replica } from '../../src/driver/replica.ts';
import type { GroupMessage } from '../../src/wire/messages.ts';

export const LEADER = 'leader' as MemberId;
export const LATE = 'late' as MemberId;
export const TERM = 3 as Term;
export const INDEX = 500 as LogIndex;

/** Different chunks and their hashes. */
export function chunksOf(count: number, salt = 0): { chunks: Uint8Array[]; manifest: SnapshotManifest } {
  const chunks = Array.from({ length: count }, (_, place) => Uint8Array.of(salt, place >> 8, place & 255));
  return { chunks, manifest: manifestOf(3 * count, chunks.map(hashChunk)) };
}

export function entriesFrom(from: number, to: number, bytes = 0): Entry[] {
  const data = new Uint8Array(bytes);
  return Array.from({ length: to - from + 1 }, (_, place) => ({
    index: (from + place) as LogIndex,
    term: TERM,
    kind: 'command' as const,
    data,
  }));
}

/** A member of the fetcher's group: its answers and their delays. */
export interface Other {
  readonly id: MemberId;
  /** Its entries: after `base`, up to `commit`. */
  readonly base: number;
  readonly commit: number;
  /** Size of each entry. */
  readonly entryBytes?: number;
  readonly term?: Term;
  readonly snapshot?: { readonly chunks: readonly Uint8Array[]; readonly manifest: SnapshotManifest };
  readonly delayMs?: number | ((question: GroupMessage, nowMs: number) => number);
  /** Effect on a request: a wrong chunk, or no answer. */
  readonly fails?: (question: GroupMessage, nth: number) => 'lost' | 'wrong' | undefined;
  /** Whether there is no bond. */
  readonly isAway?: () => boolean;
}

/** A fetcher among scripted members, with a record of its actions. */
export interface Pulling {
  readonly world: World;
  readonly puller: Fetcher;
  readonly log: LogStorage;
  readonly others: Other[];
  readonly asked: readonly { readonly to: MemberId; readonly question: GroupMessage }[];
  readonly handed: readonly number[];
  /** Each time that entries were passed on. */
  readonly terms: readonly Term[];
  readonly installed: readonly { readonly stage: SnapshotStage; readonly term: Term }[];
  /** The status of the member that fetches. */
  readonly status: { commit: number };
  count(kind: GroupMessage['kind'], to?: MemberId): number;
}

export async function inPulling(others: Other[], test: (pulling: Pulling) => Promise<void>): Promise<void> {
  const world = createWorld({ seed: 1 });
  await world.run(async () => test(await createPulling(world, others)));
}

async function createPulling(world: World, others: Other[]): Promise<Pulling> {
  const asked: { to: MemberId; question: GroupMessage }[] = [];
  const handed: number[] = [];
  const terms: Term[] = [];
  const installed: { stage: SnapshotStage; term: Term }[] = [];
  const status = { commit: 0 };
  const replica = {
    isBusyWithSnapshot: false,
    commit: 0,
    status,
    catchUp: ({ entries, term }: CommittedRange) => {
      terms.push(term);
      handed.push(...entries.map(({ index }) => index));
      return true;
    },
    installSnapshot: (stage: SnapshotStage, term: Term) => {
      installed.push({ stage, term });
      return true;
    },
  };
  const log = await memory().open({ group: 'g' as never, runtime: world.runtime });
  const puller = new Fetcher({
    trafficOf: () => undefined,
    lastChunk: { atMs: Number.NEGATIVE_INFINITY },
    runtime: world.runtime,
    log,
    replica: replica as unknown as Replica,
    members: () => others.filter(({ isAway }) => isAway?.() !== true).map(({ id }) => id),
    isVoter: () => false,
    send: (to, question) => {
      const other = others.find(({ id }) => id === to);
      if (other === undefined || other.isAway?.() === true) return false;
      asked.push({ to, question });
      const failure = other.fails?.(question, count(question.kind, to));
      const answer = failure === 'lost' ? undefined : answerOf(other, question, failure === 'wrong');
      const { delayMs = 5 } = other;
      const afterMs = typeof delayMs === 'number' ? delayMs : delayMs(question, world.now);
      if (answer !== undefined) void world.sleep(afterMs).then(() => puller.answered(answer as never));
      return true;
    },
    lockSnapshots: () => ({ [Symbol.dispose]: () => {} }),
  });
  const count = (kind: GroupMessage['kind'], to?: MemberId): number =>
    asked.filter((each) => each.question.kind === kind && (to === undefined || each.to === to)).length;
  return { world, puller, log, others, asked, handed, terms, installed, status, count };
}

function answerOf(
  { base, commit, entryBytes, term = TERM, snapshot }: Other,
  question: GroupMessage,
  isWrong: boolean,
): GroupMessage | undefined {
  switch (question.kind) {
    case 'rangeAsk': {
      const index = (snapshot === undefined ? 0 : INDEX) as LogIndex;
      const held = { base: base as LogIndex, commit: commit as LogIndex, term, snapshot: index };
      return { kind: 'range', id: question.id, held };
    }
    case 'entriesAsk': {
      const { id, from, to } = question;
      return { kind: 'entries', id, from, entries: entriesFrom(from, Math.min(to, commit), entryBytes) };
    }
    case 'manifestAsk': {
      const meta = { index: INDEX, term: TERM, configuration: { voters: [LEADER], learners: [] } };
      const offer = snapshot && { meta, term, manifest: snapshot.manifest };
      return { kind: 'manifest', id: question.id, offer };
    }
    case 'chunkAsk': {
      const chunk = snapshot?.chunks[question.position] ?? new Uint8Array(0);
      return { kind: 'chunk', id: question.id, chunk: isWrong ? Uint8Array.of(9) : chunk };
    }
    default:
      return undefined;
  }
}
