import { createLog, DecodeError, toError } from '@mosaik/primitives';
import type { MemberId, Message } from '@mosaik/raft';
import { StorageDamagedError, StorageFailedError } from '@mosaik/raft-log';
import { decodeRecords } from '@mosaik/state-machine/applier';
import type { Bond } from '../bonds/bond.ts';
import type { Question } from '../catch-up/server.ts';
import { GroupCode } from '../codes.ts';
import { decodeGroupMessage, type GroupMessage } from '../wire/messages.ts';
import type { MemberContext } from './context.ts';
import type { Components } from './incarnation/log-incarnation.ts';
import type { Acknowledgements } from './integrity/acknowledgements.ts';
import type { StateHashes } from './integrity/state-hashes.ts';
import { endsLog, isLastEntry } from './leaving/graceful-leave.ts';
import type { Quiescence } from './liveness/quiescence.ts';
import { isOfReader } from './message-kinds.ts';

const log = createLog('groups:router');

/** A reader sends only requests and acknowledgements. Decoding a large message of another kind would block this node. */
const READER_BYTES_MAX = 16 * 1024;

interface RouterParts {
  readonly quiescence: Quiescence;
  readonly acknowledgements: Acknowledgements;
  readonly hashes: StateHashes;
  readonly onMalformed: () => void;
  readonly onReleased: () => void;
}

/** Dispatches messages from members of the same log lineage, and sends commands to the leader. */
export class Router {
  readonly #member: MemberContext;
  readonly #parts: RouterParts;
  #wasRefused = false;
  /** A last entry that has overtaken the status of its member. One is enough, because members repeat theirs. */
  #early: { readonly from: MemberId; readonly records: Uint8Array } | undefined;

  constructor(member: MemberContext, parts: RouterParts) {
    this.#member = member;
    this.#parts = parts;
  }

  /** Returns whether the leader has refused forwarded commands since the last call. */
  takeRefusal(): boolean {
    const wasRefused = this.#wasRefused;
    this.#wasRefused = false;
    return wasRefused;
  }

  /** Call this when a member has reported its status. */
  statusReported(): void {
    const early = this.#early;
    if (early === undefined || !this.#member.peers.isLeaving(early.from)) return;
    this.#early = undefined;
    this.#receive(early.from, { kind: 'forward', records: early.records });
  }

  /** Handles a message that a bond has received. A malformed message ends the bond. */
  deliver(bond: Bond, payload: Uint8Array): void {
    const from = this.#member.peers.get(bond.peer)?.status.member;
    const to = this.#member.incarnation?.member;
    if (from === undefined || to === undefined) return;
    if (!bond.isWriter && payload.length > READER_BYTES_MAX) {
      this.#parts.onMalformed();
      return;
    }
    try {
      const message = decodeGroupMessage(payload, { from, to });
      if (message === undefined) return;
      if (bond.isWriter || this.#isAcceptable(message)) this.#receive(from, message);
      else this.#parts.onMalformed();
    } catch (thrown) {
      if (!(thrown instanceof DecodeError)) throw thrown;
      this.#parts.onMalformed();
      bond.end(GroupCode.Malformed, thrown.message);
    }
  }

  /**
   * Whether to accept a message from a member that may only read. A newer term is ignored, because it would depose the leader, and only writers
   * start a new term.
   */
  #isAcceptable(message: GroupMessage): boolean {
    const term = this.#member.works?.replica.status.term ?? 0;
    return isOfReader(message) && (message.kind !== 'raft' || message.message.term <= term);
  }

  /**
   * Handles a decoded message.
   *
   * @throws {DecodeError} when forwarded commands are malformed.
   */
  #receive(from: MemberId, message: GroupMessage): void {
    const { works } = this.#member;
    if (works === undefined || !this.#member.isOurs(from)) return;
    switch (message.kind) {
      case 'raft':
        this.#onRaft(works, from, message.message);
        break;
      case 'forward':
        this.#onForward(works, from, message.records);
        break;
      case 'forwardRefused':
        this.#parts.quiescence.wake();
        this.#wasRefused = true;
        break;
      case 'stateHash':
        this.#parts.hashes.others(from, message.index, message.hash);
        break;
      case 'quiesce':
        this.#parts.quiescence.asked(from, message.term, message.index);
        break;
      case 'awake':
        this.#parts.quiescence.woken(from);
        break;
      case 'acknowledged':
        this.#parts.acknowledgements.received(message);
        break;
      case 'latencyAsk':
        works.placement.asked(from, message.requests);
        break;
      case 'latency':
        works.placement.answered(from, message.latencyMs);
        break;
      case 'released':
        // A deposed leader does not know the current configuration.
        if (message.term >= works.replica.status.term) this.#parts.onReleased();
        break;
      case 'range':
      case 'entries':
      case 'manifest':
      case 'chunk':
        works.fetcher.answered(message);
        break;
      case 'rangeAsk':
      case 'entriesAsk':
      case 'manifestAsk':
      case 'chunkAsk':
        this.#serve(works, from, message);
        break;
    }
  }

  #onRaft(works: Components, from: MemberId, message: Message): void {
    if (this.#parts.quiescence.ignores(message)) return;
    if (message.type === 'readRequest') {
      works.placement.requested(from);
      this.#parts.quiescence.changed();
    }
    works.manager.responded(from);
    works.replica.step(message);
    if (!('commit' in message)) return;
    works.lag.announced(message.commit);
    works.fetcher.announced(message.commit);
  }

  /** Sends command records to the leader. Returns false if there is no leader, or it cannot accept them now. */
  offer(records: Uint8Array): boolean {
    const { works, leader } = this.#member;
    if (works === undefined || leader === undefined) return false;
    this.#parts.quiescence.wake();
    if (!this.#member.isLeader) return this.#member.send(leader, { kind: 'forward', records });
    works.placement.requested(leader);
    const isTaken = works.proposals.add(records);
    works.replica.poke();
    return isTaken;
  }

  #onForward(works: Components, from: MemberId, records: Uint8Array): void {
    // Validates the records, so that no malformed record enters the log.
    const decoded = decodeRecords(records);
    if (decoded.some(isLastEntry) && !this.#member.peers.isLeaving(from)) {
      this.#early = { from, records: records.slice() };
      return;
    }
    const hasCommands = decoded.some((each) => each.kind === 'run' && each.commands.length > 0);
    if (hasCommands) works.placement.requested(from);
    works.replica.pacer.forwarded(from);
    const isOpen = this.#member.isLeader && !endsLog(this.#member);
    if (isOpen && works.proposals.add(records)) works.replica.poke();
    else this.#member.send(from, { kind: 'forwardRefused' });
  }

  #serve(works: Components, from: MemberId, question: Question): void {
    const { scope } = this.#member.options;
    if (scope.isClosing) return;
    const requester = {
      id: from,
      reply: (answer: GroupMessage) => this.#member.send(from, answer),
      queue: this.#member.peers.of(from)?.bond.bulkQueue,
    };
    // A request that cannot be served is not answered. The requester then asks another member.
    scope.spawn('catch-up answer', (signal) =>
      works.server
        .answer({ ...requester, signal }, question)
        .catch((thrown: unknown) => this.#unanswered(works, question, toError(thrown))),
    );
  }

  #unanswered({ replica }: Components, { kind }: Question, error: Error): void {
    if (replica.isOver) return;
    // Otherwise a leader that cannot read what its quorum lacks would report that the group works.
    const isDiskFailure = error instanceof StorageFailedError && error.reason === 'io';
    if (error instanceof StorageDamagedError || isDiskFailure) replica.fail(error);
    else log.error('answering %s: %s', kind, error.message);
  }
}
