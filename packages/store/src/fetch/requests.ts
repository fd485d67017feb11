import {
  DecodeError,
  invariant,
  keepListening,
  type PeerId,
  type Runtime,
  type Semaphore,
  shortId,
  type TurnBudget,
  type WaitOptions,
  withTimeout,
} from '@mosaik/primitives';
import { CloseCode, type Link, LinkEndedError } from '@mosaik/transport';
import { StoreCode } from '../codes.ts';
import {
  decodeOpened,
  encodeIntroduce,
  encodeRead,
  Kind,
  type ReadLogRequest,
  type ReadStart,
} from '../wire/messages.ts';
import { BlockValidator, type ReplicaMessage } from './block-validator.ts';
import type { Introductions } from './introductions.ts';

/** Time that a replica has for answering, including the time to connect. */
export const ANSWER_MS = 5_000;
/** Time for answers that are worth waiting for behind other data on a slow connection. */
export const SLOW_ANSWER_MS = 30_000;
/** Maximum time for the answers of a replica behind a saturated connection. */
export const ANSWER_MS_MAX = 120_000;

/** Opens links to replicas, including this node itself. */
export interface Reach {
  readonly runtime: Runtime;
  readonly self: PeerId;
  readonly open: (peer: PeerId, options: WaitOptions) => Promise<Link<Uint8Array>>;
  readonly isConnected: (peer: PeerId) => boolean;
  /** Time limit for opening a link, and for an answer on it, in ms. Default {@link ANSWER_MS}. */
  readonly answerMs?: number;
  readonly introductions: Introductions;
  /** Limits the work of all replays and mirrors of the node. A new replica or a lost one may concern thousands of them. */
  readonly budget: TurnBudget;
  /** Limits the snapshots of views that the node downloads at once, by their bytes. */
  readonly downloads: Semaphore;
  /** Called for each failed request to a replica that has been busy for a long time. */
  readonly onStillBusy: (peer: PeerId, error: Error) => void;
}

/** A log, and the offset from which it is requested. */
export type WantedLog = Omit<ReadLogRequest, 'entry'>;

/** A log that a replica is sending. */
export interface ReadSession {
  readonly link: Link<Uint8Array>;
  readonly validator: BlockValidator;
  readonly opened: ReadStart;
}

interface LinkTarget {
  readonly peer: PeerId;
  readonly signal: AbortSignal;
  /** Time limit for opening the link, in ms. Default: `answerMs` of the {@link Reach}. */
  readonly timeoutMs?: number | undefined;
}

/** Like {@link withLinkNow}, but waits for its turn among the requests of the node. */
export const withLink: typeof withLinkNow = async (reach, target, use) => {
  await reach.budget.admit();
  return await withLinkNow(reach, target, use);
};

/** Opens a link and closes it when `use` has ended, with a code if the replica violated the protocol. */
async function withLinkNow<T>(
  { runtime, open, answerMs = ANSWER_MS }: Reach,
  { peer, signal, timeoutMs = answerMs }: LinkTarget,
  use: (link: Link<Uint8Array>) => Promise<T>,
): Promise<T> {
  const limits = { what: `a link to the store of ${shortId(peer)}`, timeoutMs, signal };
  const link = await withTimeout(runtime, limits, (limit) => open(peer, { signal: limit }));
  let code = 0;
  try {
    return await use(link);
  } catch (error) {
    if (error instanceof DecodeError) code = StoreCode.Malformed;
    throw error;
  } finally {
    if (link.end === undefined) void link.close(code);
  }
}

/** Error for a link that ended before the answer. A node that shuts down may close its links without answering. */
export function unanswered({ end, peer }: Link<Uint8Array>): LinkEndedError {
  invariant(end !== undefined, `the link to ${shortId(peer)} has ended`);
  return new LinkEndedError(end);
}

/** Returns the code with which a link was closed, if that is the cause of an error. */
export function codeOf(error: unknown): number | undefined {
  const end = error instanceof LinkEndedError ? error.end : undefined;
  return end !== undefined && 'code' in end ? end.code : undefined;
}

/** Whether a replica has closed a link because this node has too many links or requests. */
export function isTooMany(error: Error): boolean {
  const code = codeOf(error);
  return code === StoreCode.TooMany || code === CloseCode.TooMany;
}

/** Sends a request, which `encode` creates from this node's catalog entry. Resolves to the first message of the answer. */
export async function request(
  reach: Reach,
  { link, signal }: { readonly link: Link<Uint8Array>; readonly signal: AbortSignal },
  encode: (entry: Uint8Array) => Uint8Array,
): Promise<Uint8Array> {
  const entry = await withTimeout(reach.runtime, answerLimits(reach, link, signal), (limit) =>
    reach.introductions.entryFor(link, limit),
  );
  return await exchange(reach, { link, signal }, encode(entry));
}

/** Sends this node's catalog entry over a link of its own. Resolves when the peer has read it. */
export async function introduce(
  reach: Reach,
  { peer, signal }: { readonly peer: PeerId; readonly signal: AbortSignal },
  entry: Uint8Array,
): Promise<void> {
  // Behind thousands of requests, their links would all wait for this one, and might leave no room for it at the replica.
  // A waiting request gives up by itself. The entry stays on its way, so that the next request need not send it again.
  const patient = { ...reach, answerMs: ANSWER_MS_MAX };
  await withLinkNow(patient, { peer, signal }, (link) =>
    exchange(patient, { link, signal }, encodeIntroduce(entry)),
  );
}

function answerLimits({ answerMs = ANSWER_MS }: Reach, link: Link<Uint8Array>, signal: AbortSignal) {
  return { what: `an answer of ${shortId(link.peer)}`, timeoutMs: answerMs, signal };
}

/** Sends an encoded request. Resolves to the first message of the answer. */
export async function exchange(
  reach: Reach,
  { link, signal }: { readonly link: Link<Uint8Array>; readonly signal: AbortSignal },
  message: Uint8Array,
): Promise<Uint8Array> {
  const answer = await withTimeout(reach.runtime, answerLimits(reach, link, signal), async (limit) => {
    await link.sendEncoded(message, { signal: limit });
    let received = await link.receive({ signal: limit });
    // This message concerns the previous answer.
    while (received?.[0] === Kind.Outdated) received = await link.receive({ signal: limit });
    return received;
  });
  if (answer === undefined) throw unanswered(link);
  return answer;
}

/** Requests a log on an open link. Resolves when the replica has begun to answer. */
export async function ask(
  reach: Reach,
  link: Link<Uint8Array>,
  wanted: WantedLog,
  signal: AbortSignal,
): Promise<ReadSession> {
  const answer = await request(reach, { link, signal }, (entry) => encodeRead({ ...wanted, entry }));
  return { link, validator: new BlockValidator(wanted.from), opened: decodeOpened(answer) };
}

/** Passes everything that arrives to `onPiece` until it returns true. Returns false if the replica has ended the link before. */
export async function receive(
  { link, validator }: ReadSession,
  signal: AbortSignal,
  onPiece: (piece: ReplicaMessage) => Promise<boolean | undefined> | boolean | undefined,
): Promise<boolean> {
  using _listening = keepListening(signal);
  let isEnded = false;
  // A variable of the loop would keep the last message in memory.
  const take = (message: Uint8Array | undefined): ReturnType<typeof onPiece> => {
    isEnded = message === undefined;
    const piece = message && validator.take(message);
    return piece && onPiece(piece);
  };
  while (!isEnded) if ((await link.receive({ signal }).then(take)) === true) return true;
  return false;
}
