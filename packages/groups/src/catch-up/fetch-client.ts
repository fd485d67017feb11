import type { Runtime } from '@mosaik/primitives';
import type { Entry, LogIndex, MemberId } from '@mosaik/raft';
import type { GroupMessage, HeldRange, SnapshotOffer } from '../wire/messages.ts';

/** Time after which a member that does not report what it holds is not used. */
const SURVEY_TIMEOUT_MS = 5_000;

export type FetchAnswer = Extract<GroupMessage, { kind: 'range' | 'entries' | 'manifest' | 'chunk' }>;

interface ClientOptions {
  readonly runtime: Runtime;
  readonly send: (to: MemberId, message: GroupMessage) => boolean;
}

interface PendingFetch {
  readonly to: MemberId;
  readonly resolve: (answer: FetchAnswer | undefined) => void;
}

/** Requests to other members while catching up. They never reject: undefined means that no answer will arrive. */
export class FetchClient {
  readonly #options: ClientOptions;
  readonly #pending = new Map<number, PendingFetch>();
  /** The members that may keep entries or a snapshot for this one. */
  readonly #asked = new Set<MemberId>();
  #lastId = 0;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  answered(answer: FetchAnswer): void {
    this.#settle(answer.id, answer);
  }

  /** Ends all requests, or those to one member. */
  cancel(member?: MemberId): void {
    for (const [id, { to }] of this.#pending) if (member === undefined || to === member) this.#settle(id);
  }

  /** Notifies the members that were asked that this one has caught up. It does so with a request for no entries. */
  release(): void {
    if (this.#asked.size === 0) return;
    for (const to of this.#asked)
      this.#options.send(to, { kind: 'entriesAsk', id: 0, from: 1 as LogIndex, to: 0 as LogIndex });
    this.#asked.clear();
  }

  async range(to: MemberId): Promise<HeldRange | undefined> {
    const answer = await this.#survey(to, (id) => ({ kind: 'rangeAsk', id }));
    return answer?.kind === 'range' ? answer.held : undefined;
  }

  async manifest(to: MemberId): Promise<SnapshotOffer | undefined> {
    const answer = await this.#survey(to, (id) => ({ kind: 'manifestAsk', id }));
    return answer?.kind === 'manifest' ? answer.offer : undefined;
  }

  /** Requests entries from `from` up to `last`. Returns an empty list if the member no longer has them. */
  async entries(to: MemberId, from: LogIndex, last: LogIndex): Promise<readonly Entry[] | undefined> {
    const answer = await this.#ask(to, (id) => ({ kind: 'entriesAsk', id, from, to: last }));
    if (answer === undefined) return undefined;
    return answer.kind === 'entries' && answer.from === from ? answer.entries.slice(0, last - from + 1) : [];
  }

  /** Requests a chunk of the snapshot at an index. Returns no bytes if the member no longer has it. */
  async chunk(to: MemberId, index: LogIndex, position: number): Promise<Uint8Array | undefined> {
    const answer = await this.#ask(to, (id) => ({ kind: 'chunkAsk', id, index, position }));
    if (answer === undefined) return undefined;
    return answer.kind === 'chunk' ? answer.chunk : new Uint8Array(0);
  }

  async #survey(to: MemberId, question: (id: number) => GroupMessage): Promise<FetchAnswer | undefined> {
    const answer = this.#ask(to, question);
    const id = this.#lastId;
    const timer = this.#options.runtime.setTimer(SURVEY_TIMEOUT_MS, () => this.#settle(id));
    try {
      return await answer;
    } finally {
      timer.cancel();
    }
  }

  #ask(to: MemberId, question: (id: number) => GroupMessage): Promise<FetchAnswer | undefined> {
    const id = ++this.#lastId;
    const { promise, resolve } = Promise.withResolvers<FetchAnswer | undefined>();
    this.#pending.set(id, { to, resolve });
    this.#asked.add(to);
    if (!this.#options.send(to, question(id))) this.#settle(id);
    return promise;
  }

  #settle(id: number, answer?: FetchAnswer): void {
    this.#pending.get(id)?.resolve(answer);
    this.#pending.delete(id);
  }
}
