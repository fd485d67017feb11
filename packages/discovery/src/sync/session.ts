import { invariant, type PeerId, type Runtime } from '@mosaik/primitives';
import { CloseCode, type Link } from '@mosaik/transport';
import { DiscoveryCode } from '../codes.ts';
import { compareVersions } from '../entry/peer-entry.ts';
import { FINGERPRINT_BYTES, fingerprintFromBytes, type Salt, SyncIndex } from './fingerprints.ts';
import { ENTRIES_MAX, NEWS_GOSSIPED_MAX, TURNS_MAX } from './limits.ts';
import type { SentEntry, StepMessage, SyncMessage } from './message.ts';
import { chunksOf, entriesOf, inOrder, isQuiet, type Turn } from './outgoing.ts';
import type { ListedItem, SyncRange } from './range.ts';
import { covers, type EntryItem, openingRange, reconcile, type SyncReply } from './reconcile.ts';
import type { SyncSource, Tombstone } from './source.ts';
import { TimedLink, type TimedLinkOptions } from './timed-link.ts';
import { TurnValidation } from './turn-validation.ts';

/** Options of a sync session. */
export interface SyncOptions extends TimedLinkOptions {
  /**
   * Maximum number of entries to send, and to receive. Further entries are left for the next session. A peer that sends more is refused
   * with code 20413. Default 20000.
   */
  readonly entriesMax?: number | undefined;
  /** Called with the size of the catalog of a side that has opened a session. If it resolves to false, that side is refused with code 429. */
  readonly admit?: (count: number) => Promise<boolean>;
  /** Called after each message that changed the catalog. */
  readonly onProgress?: () => void;
  /** Called after each turn of the other side with the entries that changed the catalog, unless the session has brought many. */
  readonly onNews?: (entries: readonly Uint8Array[]) => void;
}

/** Result of a sync session for one side. */
export interface SyncResult {
  /** Number of entries sent. */
  readonly sent: number;
  /** Number of entries received. */
  readonly received: number;
  /** Number of received entries that changed the catalog. */
  readonly changed: number;
  /** Number of requested entries that the other side no longer had. */
  readonly missing: number;
  /** Number of turns of both sides together. */
  readonly rounds: number;
  /** Bytes sent. */
  readonly bytesOut: number;
  /** Bytes received. */
  readonly bytesIn: number;
}

/**
 * Synchronises two catalogs as the side that opened the link, and closes the link. Afterwards both sides have the newer entry of each peer,
 * as of the start of the session, and know the tombstones that replace entries.
 *
 * The sides take turns. The side whose turn it is only sends: first entries, then a step, which ends the turn. The other side only reads.
 * So the two sides never wait for each other to read, and cannot deadlock. A peer that violates the order runs into a time limit.
 *
 * @throws {SyncRefusedError} when the other side sends invalid data, stalls or does not finish. The link is closed with the error's code.
 * @throws {LinkEndedError} when the link ends before the session does, for example because of a malformed message (code 400).
 * @throws {AbortedError} when the signal is aborted. The link is then aborted too.
 */
export function syncWith(
  link: Link<SyncMessage>,
  source: SyncSource,
  options: SyncOptions,
): Promise<SyncResult> {
  return TimedLink.hold(link, options, (line) => new SyncSession(line, source, options).initiate());
}

/** Runs the other side of {@link syncWith}, on a link that a peer opened. Throws the same errors. */
export function serveSync(
  link: Link<SyncMessage>,
  source: SyncSource,
  options: SyncOptions,
): Promise<SyncResult> {
  return TimedLink.hold(link, options, (line) => new SyncSession(line, source, options).respond());
}

class SyncSession {
  readonly #line: TimedLink;
  readonly #source: SyncSource;
  readonly #options: SyncOptions;
  readonly #entriesMax: number;
  #index: SyncIndex = new SyncIndex([], [0, 0]);
  #asked: TurnValidation = new TurnValidation({ ranges: [], wants: [], sent: [] });
  /** Tombstones to send in reply to received entries of peers that have left or failed. */
  #replies: Tombstone[] = [];
  /** Entries of the current turn that changed the catalog. Empty once the session has brought many. */
  #news: readonly Uint8Array[] = [];
  #turns = 0;
  #sent = 0;
  #received = 0;
  #changed = 0;
  #missing = 0;

  constructor(line: TimedLink, source: SyncSource, options: SyncOptions) {
    this.#line = line;
    this.#source = source;
    this.#options = options;
    this.#entriesMax = options.entriesMax ?? ENTRIES_MAX;
  }

  /** Runs the initiating side. It ends the session when it has nothing more to send, because then no range is open on either side. */
  async initiate(): Promise<SyncResult> {
    const salt = drawSalt(this.#options.runtime);
    this.#index = new SyncIndex(this.#source.items(), salt);
    const range = openingRange(this.#index);
    this.#countTurn();
    this.#asked = new TurnValidation({ ranges: [range], wants: [], sent: [] });
    await this.#line.send({ kind: 'open', salt, range });
    while (true) {
      const turn = await this.#receive();
      if (turn === undefined) throw this.#line.endedEarly();
      if (isQuiet(turn)) break;
      await this.#send(turn);
    }
    await this.#line.close();
    return this.#result();
  }

  async respond(): Promise<SyncResult> {
    const opening = await this.#line.receive();
    if (opening === undefined) return this.#result();
    if (opening.kind !== 'open')
      throw this.#line.refusal(DiscoveryCode.NotRequested, 'the first message is not an opening');
    const { range } = opening;
    const count = range.kind === 'list' ? range.items.length : range.count;
    if ((await this.#options.admit?.(count)) === false)
      throw this.#line.refusal(CloseCode.TooMany, 'this node is still fetching the catalog');
    this.#countTurn();
    this.#index = new SyncIndex(this.#source.items(), opening.salt);
    let turn: Turn | undefined = { ...this.#reconcile([range]), deliver: [] };
    while (turn !== undefined) {
      await this.#send(turn);
      turn = await this.#receive();
    }
    return this.#result();
  }

  /** Reads a turn of the other side. Returns the reply to it, or undefined when the link was closed. */
  async #receive(): Promise<Turn | undefined> {
    while (true) {
      const message = await this.#line.receive();
      if (message?.kind === 'entries') await this.#take(message.entries);
      else if (message?.kind === 'step') return this.#answer(message);
      else if (message !== undefined)
        throw this.#line.refusal(DiscoveryCode.NotRequested, 'a second opening');
      else break;
    }
    this.#missing += this.#asked.wanted.size;
    return undefined;
  }

  async #send(turn: Turn): Promise<void> {
    this.#countTurn();
    const sent: PeerId[] = [];
    const entries = entriesOf(turn, this.#source, this.#entriesMax - this.#sent);
    for (const chunk of chunksOf(entries)) {
      for (const { peer, bytes } of chunk) {
        sent.push(peer);
        if (bytes.length > 0) this.#sent++;
      }
      await this.#line.send({ kind: 'entries', entries: chunk });
    }
    const { ranges, want: wants, tombstones } = turn;
    this.#asked = new TurnValidation({ ranges, wants, sent });
    await this.#line.send({ kind: 'step', ranges, wants, tombstones });
  }

  async #take(entries: readonly SentEntry[]): Promise<void> {
    const alive: SentEntry[] = [];
    for (const entry of entries) {
      if (!this.#asked.admits(entry, this.#index)) {
        throw this.#line.refusal(DiscoveryCode.NotRequested, 'an entry that was not requested');
      }
      if (entry.bytes.length === 0) this.#missing++;
      else if (!this.#isDead(entry)) alive.push(entry);
    }
    this.#received += entries.reduce((count, { bytes }) => count + (bytes.length > 0 ? 1 : 0), 0);
    if (this.#received > this.#entriesMax) {
      throw this.#line.refusal(DiscoveryCode.TooManyEntries, `more than ${this.#entriesMax} entries`);
    }
    if (alive.length > 0) await this.#apply(alive.map(({ bytes }) => bytes));
  }

  async #apply(entries: readonly Uint8Array[]): Promise<void> {
    const changed = await this.#source.apply(entries, this.#line.peer);
    if (changed.length === 0) return;
    this.#changed += changed.length;
    this.#news = this.#changed > NEWS_GOSSIPED_MAX ? [] : [...this.#news, ...changed];
    this.#options.onProgress?.();
  }

  /** Whether a tombstone covers a received entry. If so, the tombstone is sent in reply. */
  #isDead(entry: SentEntry): boolean {
    const tombstone = this.#tombstone(entry);
    if (tombstone === undefined || !covers(tombstone, entry)) return false;
    this.#replies.push(tombstone);
    return true;
  }

  #answer(step: StepMessage): Turn {
    this.#options.onNews?.(this.#news);
    this.#news = [];
    this.#countTurn();
    const violation = this.#asked.findViolation(step);
    if (violation !== undefined) throw this.#line.refusal(DiscoveryCode.NotRequested, violation);
    const { wanted } = this.#asked;
    for (const { peer } of step.tombstones) wanted.delete(peer);
    if (wanted.size > 0) {
      throw this.#line.refusal(DiscoveryCode.NotDelivered, `${wanted.size} entries listed and not delivered`);
    }
    if (step.tombstones.length > 0) this.#source.suspect(step.tombstones, this.#line.peer);
    return this.#turnAfter(step);
  }

  #turnAfter({ ranges, wants }: StepMessage): Turn {
    const answer = this.#reconcile(ranges);
    const left = this.#replies.filter(({ departure }) => departure !== undefined);
    const deliver: EntryItem[] = [...left];
    const tombstones = [...answer.tombstones, ...this.#replies.filter((reply) => !left.includes(reply))];
    this.#replies = [];
    for (const peer of wants) {
      const tombstone = this.#source.signed(peer) === undefined ? this.#source.tombstone(peer) : undefined;
      const item = this.#index.get(peer);
      invariant(item !== undefined, 'what was listed is in the index');
      if (tombstone === undefined) deliver.push(item);
      else tombstones.push(tombstone);
    }
    return { ...answer, deliver, tombstones: inOrder(tombstones) };
  }

  #reconcile(ranges: readonly SyncRange[]): SyncReply {
    return reconcile({ index: this.#index, tombstone: (item) => this.#tombstone(item) }, ranges);
  }

  /**
   * Returns the tombstone for a listed entry. If the entry is about the other side itself and older than its last one, the tombstone
   * includes that last entry, so that the other side can raise its version above it.
   */
  #tombstone({ peer, version }: ListedItem): Tombstone | undefined {
    const tombstone = this.#source.tombstone(peer);
    if (tombstone?.last === undefined || peer !== this.#line.peer) return tombstone;
    const isHidden = compareVersions(tombstone.version, version) > 0;
    return isHidden ? { ...tombstone, departure: tombstone.last } : tombstone;
  }

  #countTurn(): void {
    if (this.#turns === TURNS_MAX) {
      throw this.#line.refusal(DiscoveryCode.NotConverging, `not finished after ${TURNS_MAX} turns`);
    }
    this.#turns++;
  }

  #result(): SyncResult {
    const { bytesOut, bytesIn } = this.#line;
    const counts = { sent: this.#sent, received: this.#received, changed: this.#changed };
    return { ...counts, missing: this.#missing, rounds: this.#turns, bytesOut, bytesIn };
  }
}

function drawSalt(runtime: Runtime): Salt {
  const [first, second] = fingerprintFromBytes(runtime.randomBytes(FINGERPRINT_BYTES));
  return [first, second];
}
