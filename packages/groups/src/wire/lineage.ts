import { DecodeError, decodeCbor, encodeCanonical, type Runtime } from '@mosaik/primitives';
import type { LogIndex, LogPosition, Term } from '@mosaik/raft';
import { bytesToHex, hexToBytes } from '@noble/hashes/utils.js';

const ID_BYTES = 16;
const ID_TEXT = /^[0-9a-f]{32}$/;
const FORMAT = 'mosaik group history 1';
const ENDS_MAX = 64;
/** Maximum number of terms whose last entries are reported. Logs of members that ran recently differ by fewer terms. */
const ENDS_REPORTED_MAX = 16;
/** A term that exceeds the age of its group by more than this comes from a wrong clock. */
const TERMS_AHEAD_MAX = 10;
/** Limits the skip after a wrong clock. The same skip recurs after 19 days. */
const TERMS_SKIPPED_MAX = 2 ** 24;

/**
 * Identifies the founding that a log descends from. The bootstrap member creates it once. Only members of the same
 * lineage exchange Raft messages and entries, so that the logs of two foundings never mix.
 */
export interface Lineage {
  /** 16 random bytes as hexadecimal text. */
  readonly id: string;
  /** Time of the founding by the wall clock of the bootstrap member, in whole ms since the Unix epoch. */
  readonly foundedAtMs: number;
  /** Set if an operator has restarted the group from the log of a surviving member. */
  readonly recovery?: Recovery;
}

/** How a log lineage came out of an earlier one of the same group. */
export interface Recovery {
  /** The lineage that the group was founded with. */
  readonly root: string;
  /** Number of recoveries since then. */
  readonly epoch: number;
  /** See {@link endsOfTerms}, for the survivor's log. All of that log is in the new lineage. */
  readonly ends: readonly LogPosition[];
}

export function createLineage(runtime: Pick<Runtime, 'randomBytes' | 'wallNow'>): Lineage {
  const id = bytesToHex(runtime.randomBytes(ID_BYTES));
  return { id, foundedAtMs: Math.max(0, Math.floor(runtime.wallNow())) };
}

/**
 * Returns the least term of the first election after a restart: the age of the lineage in tenths of a second. The members may run with backups
 * of their logs. With the next term, they could give other entries the same index and term as lost ones, which Raft would treat as equal (§5.3).
 */
export function termAfterRestart({ foundedAtMs }: Lineage, term: Term, wallNowMs: number): number {
  const age = Math.floor((wallNowMs - foundedAtMs) / 100);
  if (term <= age + TERMS_AHEAD_MAX) return age;
  // A wrong clock has put the term ahead of the age. The skip then still depends on the time, so that it differs between restarts.
  return term + (Math.floor(wallNowMs / 100) % TERMS_SKIPPED_MAX);
}

/**
 * Creates the lineage of a group that is restarted from a log with these ends. That log may have been pruned since an earlier recovery, so the ends
 * known from then are kept.
 */
export function recoveredLineage(
  { id: former, foundedAtMs, recovery }: Lineage,
  ends: readonly LogPosition[],
  runtime: Pick<Runtime, 'randomBytes'>,
): Lineage {
  const id = bytesToHex(runtime.randomBytes(ID_BYTES));
  const { root = former, epoch = 0, ends: known = [] } = recovery ?? {};
  const start = ends[0]?.index ?? 0;
  const all = [...known.filter(({ index }) => index <= start), ...ends].slice(-ENDS_MAX);
  return { id, foundedAtMs, recovery: { root, epoch: epoch + 1, ends: all } };
}

/**
 * Decides which of two lineages survives when members of both connect. Negative if `a` does.
 *
 * Within one group, the later recovery survives. Otherwise, the lineage that was founded first survives, and with equal
 * times the smaller id. All inputs are immutable, so every member decides alike, at any time.
 */
export function compareLineages(a: Lineage, b: Lineage): number {
  if (a.foundedAtMs !== b.foundedAtMs) return a.foundedAtMs - b.foundedAtMs;
  const [{ root: rootA, epoch: epochA }, { root: rootB, epoch: epochB }] = [originOf(a), originOf(b)];
  if (rootA !== rootB) return rootA < rootB ? -1 : 1;
  if (epochA !== epochB) return epochB - epochA;
  return a.id < b.id ? -1 : a.id > b.id ? 1 : 0;
}

/** Whether the logs of two lineages begin with the same entries, because the group was recovered or has lost its latest entries. */
export function haveCommonStart(a: Lineage, b: Lineage): boolean {
  return originOf(a).root === originOf(b).root;
}

function originOf({ id, recovery }: Lineage): Pick<Recovery, 'root' | 'epoch'> {
  return recovery ?? { root: id, epoch: 0 };
}

/**
 * Index of the last entry that a log of the `lost` lineage has in common with the lineage that replaces it, or 0 if
 * none is known. Two logs with an entry of the same index and term are identical up to that entry (Raft §5.3).
 */
export function commonEnd(
  { lost, kept }: { readonly lost: Lineage; readonly kept: Lineage },
  log: { readonly lastIndex: LogIndex; termAt(index: LogIndex): Term | undefined },
): LogIndex {
  const { ends = [] } = haveCommonStart(kept, lost) ? (kept.recovery ?? {}) : {};
  for (let place = ends.length - 1; place >= 0; place--) {
    const { index: end, term } = ends[place] as LogPosition;
    // Where the entries of this term begin in the survivor's log.
    const before = ends[place - 1]?.index ?? end - 1;
    for (let index = Math.min(end, log.lastIndex) as LogIndex; index > before; index--) {
      const own = log.termAt(index);
      if (own === term) return index;
      // Terms never increase towards the start of the log.
      if (own !== undefined && own < term) break;
    }
  }
  return 0 as LogIndex;
}

/**
 * Index up to which the committed entries of a log are in a recovered lineage, although the survivor had pruned them. 0 if this is unknown, as
 * after several recoveries. A log with an entry of some term contains all earlier entries that were committed up to that term (Raft §5.4).
 */
export function prunedEnd(
  { lost, kept }: { readonly lost: Lineage; readonly kept: Lineage },
  member: { readonly term: Term; readonly commit: LogIndex },
): LogIndex {
  const [start, first] =
    kept.recovery?.epoch === 1 && kept.recovery.root === lost.id ? kept.recovery.ends : [];
  const isKnown = start !== undefined && first !== undefined && member.term <= first.term;
  return (isKnown ? Math.min(member.commit, start.index) : 0) as LogIndex;
}

/**
 * Returns the last entry of each of the latest terms in a log, ascending. Before them is the position after which the first of these terms
 * begins, with term 0.
 */
export function endsOfTerms(
  lastIndex: LogIndex,
  termAt: (index: LogIndex) => Term | undefined,
): readonly LogPosition[] {
  const ends: LogPosition[] = [];
  let index = lastIndex;
  while (ends.length < ENDS_REPORTED_MAX) {
    const term = termAt(index);
    if (term === undefined || term === 0) break;
    ends.unshift({ index, term });
    // Terms never decrease, so a binary search finds the first entry of this term.
    let [low, high] = [0, index as number];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (termAt(middle as LogIndex) === term) high = middle;
      else low = middle + 1;
    }
    index = (low - 1) as LogIndex;
  }
  return ends.length === 0 ? ends : [{ index, term: 0 as Term }, ...ends];
}

/**
 * Compares a log up to `lastIndex` with the {@link endsOfTerms} of another one. Returns these ends up to the term in which the logs first differ,
 * or undefined if no difference is known. Later terms can be in both logs, if entries were appended before the difference was found.
 */
export function endsUntilConflict(
  ends: readonly LogPosition[],
  log: { readonly lastIndex: LogIndex; termAt(index: LogIndex): Term | undefined },
): readonly LogPosition[] | undefined {
  const place = ends.findIndex(({ index: end, term }, at) => {
    const first = (ends[at - 1]?.index ?? log.lastIndex) + 1;
    // Terms never decrease, so a pruned entry has at most the term of the last one.
    const prunedTermMax = Math.min(term, log.termAt(log.lastIndex) ?? term);
    const differs = (index: number): boolean => (log.termAt(index as LogIndex) ?? prunedTermMax) !== term;
    return first <= log.lastIndex && (differs(first) || differs(Math.min(end, log.lastIndex)));
  });
  return place === -1 ? undefined : ends.slice(0, place + 1);
}

/** Returns this lineage as it continues in a log with these ends, for {@link commonEnd}. */
export function continuedIn(lineage: Lineage, ends: readonly LogPosition[]): Lineage {
  return { ...lineage, recovery: { ...originOf(lineage), ends } };
}

/** Encodes a lineage as the first chunk of every snapshot. The bytes are the same on all members. */
export function encodeLineage(lineage: Lineage): Uint8Array {
  return encodeCanonical([FORMAT, ...lineageFields(lineage)]);
}

/**
 * Decodes the first chunk of a snapshot.
 *
 * @throws {DecodeError} if it is invalid.
 */
export function decodeLineage(bytes: Uint8Array): Lineage {
  const fields = decodeCbor(bytes, { maxDepth: 4, maxItems: 256, int64: 'number' });
  if (!Array.isArray(fields) || fields[0] !== FORMAT) throw new DecodeError('schema', 'not a log lineage');
  return readLineage(fields.slice(1));
}

/** The fields `id, founded at`, and after a recovery `root, epoch, [[index, term], …]`, with ids as bytes. */
export function lineageFields({ id, foundedAtMs, recovery }: Lineage): readonly unknown[] {
  if (recovery === undefined) return [hexToBytes(id), foundedAtMs];
  const { root, epoch, ends } = recovery;
  return [hexToBytes(id), foundedAtMs, hexToBytes(root), epoch, ends.map(({ index, term }) => [index, term])];
}

/**
 * Reads the fields that {@link lineageFields} returns.
 *
 * @throws {DecodeError} if they are invalid.
 */
export function readLineage([id, foundedAtMs, ...recovery]: readonly unknown[]): Lineage {
  const lineage = { id: readId(id), foundedAtMs: readCount(foundedAtMs) };
  return recovery.length === 0 ? lineage : { ...lineage, recovery: readRecovery(recovery) };
}

function readRecovery([root, epoch, ends]: readonly unknown[]): Recovery {
  return { root: readId(root), epoch: readCount(epoch), ends: readEnds(ends) };
}

/**
 * Reads the ends of terms in a log.
 *
 * @throws {DecodeError} if they are invalid.
 */
export function readEnds(ends: unknown): readonly LogPosition[] {
  if (!Array.isArray(ends) || ends.length > ENDS_MAX)
    throw new DecodeError('schema', 'not the ends of a log');
  return ends.map(readEnd);
}

function readEnd(end: unknown): LogPosition {
  if (!Array.isArray(end)) throw new DecodeError('schema', 'not a position in a log');
  return { index: readCount(end[0]) as LogIndex, term: readCount(end[1]) as Term };
}

function readId(id: unknown): string {
  const text = id instanceof Uint8Array ? bytesToHex(id) : '';
  if (!ID_TEXT.test(text)) throw new DecodeError('schema', 'not the id of a log lineage');
  return text;
}

function readCount(value: unknown): number {
  if (!Number.isSafeInteger(value) || (value as number) < 0)
    throw new DecodeError('schema', 'a number of a log lineage must be an integer');
  return value as number;
}
