import { abortable, type Runtime, setNewest, type WaitOptions } from '@mosaik/primitives';
import type { Entry, LogIndex } from '@mosaik/raft';
import { LogPrunedError, type LogStorage } from '@mosaik/raft-log';
import type { Bond } from '../bonds/bond.ts';
import type { Replica } from '../driver/replica.ts';
import type { GroupMessage } from '../wire/messages.ts';
import { OpenSnapshots } from './open-snapshots.ts';
import type { RetentionLeases } from './retention-leases.ts';

/** Approximate maximum size of the entries in one answer. */
const ANSWER_BYTES = 1024 * 1024;
/**
 * Maximum number of requests of one member that are processed at once. Further ones get no answer, and the member
 * repeats them.
 */
const UNDER_WAY_MAX = 16;
/** Answers up to this size are sent on a congested link, too. A voter may need a few entries before its group can commit. */
const SMALL_ANSWER_BYTES = 16 * 1024;
/** Maximum number of members whose answers are counted. An answer may be read after its member has disconnected. */
const COUNTED_MEMBERS_MAX = 1_024;

/** A request from a member that is catching up. */
export type Question = Extract<
  GroupMessage,
  { kind: 'rangeAsk' | 'entriesAsk' | 'manifestAsk' | 'chunkAsk' }
>;

type Reply = (answer: GroupMessage) => void;

/** A member that has sent a request, and the link to it. */
interface Requester extends WaitOptions {
  readonly id: string;
  /** Must copy the bytes of the answer before it returns. */
  readonly reply: Reply;
  readonly queue: Bond['bulkQueue'];
}

interface ServerOptions {
  readonly runtime: Runtime;
  readonly log: LogStorage;
  readonly replica: Replica;
  /** Records what other members fetch, so that it is not pruned. */
  readonly leases: RetentionLeases;
}

/** Serves committed entries and snapshots to members that are catching up. */
export class CatchUpServer {
  readonly #options: ServerOptions;
  readonly #underWay = new Map<string, number>();
  readonly #answers = new Map<string, number>();
  /** The latest of equal requests whose answers wait for a congested link. */
  readonly #deferred = new Map<string, Question>();
  readonly #readers: OpenSnapshots;
  /** Number of snapshot chunks served, for statistics. */
  servedChunks = 0;

  constructor(options: ServerOptions) {
    this.#options = options;
    this.#readers = new OpenSnapshots(options.runtime, options.log);
  }

  /** Returns the number of answers with data that a member has been sent since it connected, or 0 once it has caught up. */
  answersTo(member: string): number {
    return this.#answers.get(member) ?? 0;
  }

  /** Answers a request, unless the member has too many pending ones. */
  async answer(requester: Requester, question: Question): Promise<void> {
    const { id: from, reply, queue } = requester;
    if (question.kind === 'entriesAsk' && question.to < question.from) return await this.#release(from);
    const underWay = this.#underWay.get(from) ?? 0;
    if (underWay >= UNDER_WAY_MAX) return;
    this.#underWay.set(from, underWay + 1);
    try {
      let isDeferred = false;
      await this.#send(from, question, (answer) => {
        isDeferred = queue?.isCongested === true && bytesOf(answer) > SMALL_ANSWER_BYTES;
        if (!isDeferred) reply(answer);
      });
      if (isDeferred) await this.#defer(requester, question);
    } finally {
      const left = (this.#underWay.get(from) ?? 1) - 1;
      if (left > 0) this.#underWay.set(from, left);
      else this.#underWay.delete(from);
    }
  }

  /** Must be called when the connection to a member has ended. */
  disconnected(member: string): void {
    this.#answers.delete(member);
    this.#readers.disconnected(member);
  }

  close(): Promise<void> {
    return this.#readers.close();
  }

  /** Handles a request for no entries, with which a member reports that it has caught up. */
  #release(member: string): Promise<void> {
    this.#answers.delete(member);
    this.#options.leases.release(member);
    return this.#readers.release(member);
  }

  /**
   * Reads an answer again when the link has room. If many groups catch up together, their answers would otherwise overflow its queue. A
   * request that is repeated in the meantime gets one answer.
   */
  async #defer({ id: from, reply, queue, signal }: Requester, question: Question): Promise<void> {
    const key = JSON.stringify([from, { ...question, id: 0 }]);
    const isRepeated = this.#deferred.has(key);
    this.#deferred.set(key, question);
    if (isRepeated) return;
    const sent = queue?.defer(async () => {
      const latest = this.#deferred.get(key) ?? question;
      this.#deferred.delete(key);
      if (!this.#options.replica.isOver) await this.#send(from, latest, reply);
    });
    await abortable(Promise.resolve(sent), 'answering a member', { signal });
  }

  async #send(from: string, question: Question, reply: Reply): Promise<void> {
    if (question.kind === 'chunkAsk') await this.#sendChunk(from, question, reply);
    else if (question.kind === 'entriesAsk') await this.#sendEntries(from, question, reply);
    else if (question.kind === 'rangeAsk') reply(await this.#range(question.id));
    else reply(await this.#manifest(from, question.id));
  }

  async #range(id: number): Promise<GroupMessage> {
    const { log, replica } = this.#options;
    await using snapshot = await log.openSnapshot();
    const base = await this.#base();
    const { term } = replica.status;
    const held = { base, commit: this.#last, term, snapshot: snapshot?.meta.index ?? (0 as LogIndex) };
    return { kind: 'range', id, held };
  }

  /**
   * The last entry that this member can serve. Committed entries may still wait for the disk. Until they are written, the log may contain
   * entries in their place that were never committed.
   */
  get #last(): LogIndex {
    const { commit, status } = this.#options.replica;
    return Math.min(commit, status.durable) as LogIndex;
  }

  /** The last index that was pruned. */
  async #base(): Promise<LogIndex> {
    const { log } = this.#options;
    try {
      // An empty range needs no disk access. A slow disk could exceed the timeout of the request.
      await log.read({ from: 1 as LogIndex, to: 0 as LogIndex });
      return 0 as LogIndex;
    } catch (thrown) {
      if (thrown instanceof LogPrunedError) return thrown.base;
      throw thrown;
    }
  }

  async #sendEntries(
    member: string,
    { id, from, to }: Question & { kind: 'entriesAsk' },
    reply: Reply,
  ): Promise<void> {
    const entries = await this.#entries(from, to);
    if (entries.length > 0) this.#served(member, (from - 1) as LogIndex);
    reply({ kind: 'entries', id, from, entries });
    this.#options.log.free?.(entries);
  }

  #served(member: string, after: LogIndex): void {
    this.#options.leases.asked(member, after);
    setNewest(this.#answers, member, this.answersTo(member) + 1, COUNTED_MEMBERS_MAX);
  }

  async #entries(from: LogIndex, to: LogIndex): Promise<readonly Entry[]> {
    const { log } = this.#options;
    // Uncommitted entries may still change, so only the leader sends them.
    const end = Math.min(to, this.#last) as LogIndex;
    if (end < from) return [];
    try {
      return await log.read({ from, to: end, maxBytes: ANSWER_BYTES });
    } catch (thrown) {
      if (!(thrown instanceof LogPrunedError)) throw thrown;
      return [];
    }
  }

  async #manifest(from: string, id: number): Promise<GroupMessage> {
    const { replica, leases } = this.#options;
    const reader = await this.#readers.newest(from);
    if (reader === undefined || reader.meta.index === 0) return { kind: 'manifest', id, offer: undefined };
    const { meta, manifest } = reader;
    // Take the lease now, because all members take their next snapshot, and prune, at about the same time.
    leases.asked(from, meta.index);
    return { kind: 'manifest', id, offer: { meta, term: replica.status.term, manifest } };
  }

  async #sendChunk(
    from: string,
    { id, index, position }: Question & { kind: 'chunkAsk' },
    reply: Reply,
  ): Promise<void> {
    const reader = await this.#readers.at(index, from);
    if (reader === undefined || position >= reader.manifest.chunkHashes.length) {
      reply({ kind: 'chunk', id, chunk: new Uint8Array(0) });
      return;
    }
    this.#served(from, index);
    const chunk = await reader.read(position);
    this.servedChunks++;
    reply({ kind: 'chunk', id, chunk });
    reader.free?.(chunk);
  }
}

function bytesOf(answer: GroupMessage): number {
  if (answer.kind === 'chunk') return answer.chunk.length;
  return answer.kind === 'entries' ? answer.entries.reduce((sum, { data }) => sum + data.length, 0) : 0;
}
