import { type Discovery, EntryRefusedError, type PeerInfo } from '@mosaik/discovery';
import {
  AbortedError,
  DecodeError,
  ITEMS_PER_TURN,
  type PeerId,
  type Scope,
  type StoreId,
  type StreamId,
  shortId,
  TurnBudget,
  toError,
  withTimeout,
} from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { NOT_IN_CATALOG } from '@mosaik/streams';
import { type Link, LinkEndedError } from '@mosaik/transport';
import { StoreCode } from '../codes.ts';
import { type DamagedRange, LogStorageError } from '../log/errors.ts';
import type { LogIdentity, RetainedBlock } from '../log/log-storage.ts';
import {
  decodeIntroduce,
  decodeList,
  decodeRead,
  encodeIntroduced,
  encodeLogs,
  Kind,
  type ListRequest,
  LOGS_MAX,
  type LogOffer,
  type ReadLogRequest,
} from '../wire/messages.ts';
import { storeIdOf } from '../wire/protocol.ts';
import type { ViewSnapshot } from '../wire/snapshots.ts';
import { type AskSnapshot, decodeAskSnapshot } from '../wire/snapshots.ts';
import { AdmittedLinks, type Guarded, type Served, summaryOf } from './admitted-links.ts';
import { MemoryLogReaders } from './memory-log-readers.ts';
import { LINKS_MAX, REQUESTS_MAX, type ReaderAccount, ReaderAccounts } from './reader-account.ts';
import { hasOtherData, type Reading, serveReading } from './reading.ts';
import type { ServedLog } from './served-log.ts';
import { serveSnapshot } from './snapshot.ts';

/** Time that a peer has for its first request, which may wait for a round trip over a saturated connection. `NEXT_REQUEST_MS` applies between requests, except after a list. */
const FIRST_REQUEST_MS = 60_000;
const NEXT_REQUEST_MS = 120_000;
/** Maximum time for which an answer waits for a new snapshot. The peer waits 5 s for it. */
const FRESH_SNAPSHOT_MS = 3_000;
/** Maximum number of links of one peer. Lists and reads must leave room for introductions, on which further requests depend. */
export const ALL_LINKS_MAX: number = 2 * LINKS_MAX + REQUESTS_MAX;

/** A view on this node whose snapshots are served. */
export interface ServedView extends Guarded {
  /** Returns the snapshot with this hash if it is still available, and otherwise the newest one. */
  servedSnapshot(hash?: Uint8Array): ViewSnapshot | undefined;
  /** Makes a snapshot of the current state, unless a recent one may be enough for the peer. */
  refreshSnapshot(peer: PeerId): Promise<void>;
}

export interface LogServerOptions {
  readonly scope: Scope;
  readonly discovery: Discovery;
  readonly find: (stream: StreamId) => Served | undefined;
  readonly findView: (view: StoreId) => ServedView | undefined;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
  readonly onSent: (block: RetainedBlock) => void;
  /** Called when a part of a log is damaged, or its storage fails to read it. */
  readonly onUnreadable: (log: LogIdentity, reason: string) => void;
  /** Called when a reader has data of this node's own log that the log lacks. */
  readonly onContradicted: (log: LogIdentity, explanation: string) => void;
  readonly onRefused: (code: number) => void;
}

type Start = Pick<Reading, 'log' | 'from'>;

/** Reason for refusing a request. */
class RequestRefusal extends Error {
  readonly code: StoreCode;

  constructor(code: StoreCode, reason: string) {
    super(reason);
    this.code = code;
  }
}

/** Answers the requests of other nodes for logs and snapshots. */
export class LogServer {
  readonly admitted: AdmittedLinks;
  readonly memoryLogReaders: MemoryLogReaders = new MemoryLogReaders();
  readonly #options: LogServerOptions;
  readonly #accounts = new ReaderAccounts();
  readonly #reads: TurnBudget;

  constructor(options: LogServerOptions) {
    this.#options = options;
    this.admitted = new AdmittedLinks(options);
    this.#reads = new TurnBudget(options.scope.runtime, ITEMS_PER_TURN);
  }

  readonly serve = async (link: Link<Uint8Array>): Promise<void> => {
    const ended = new AbortController();
    void link.ended.then(() => ended.abort());
    const account = this.#accounts.add(link.peer);
    try {
      await this.#answerAll(link, account, ended.signal);
      if (link.end === undefined) await link.close();
    } catch (thrown) {
      const refusal = refusalFor(toError(thrown), ended.signal);
      if (refusal === undefined) return;
      this.#options.onRefused(refusal.code);
      await link.close(refusal.code, refusal.message);
    } finally {
      this.admitted.delete(link);
      this.#accounts.release(link);
    }
  };

  async #answerAll(link: Link<Uint8Array>, account: ReaderAccount, signal: AbortSignal): Promise<void> {
    if (account.links > ALL_LINKS_MAX) throw tooMany(`${ALL_LINKS_MAX} links`);
    for (let timeoutMs = FIRST_REQUEST_MS; !signal.aborted; timeoutMs = NEXT_REQUEST_MS) {
      const next = await this.#answerNext(link, { account, timeoutMs }, signal);
      if (next === 'ended') return;
      if (next !== undefined) await this.#read({ ...next, link, account, budget: this.#reads }, signal);
    }
  }

  /** Receives a request and answers it. A function of its own, so that the message does not stay in memory as long as the link. */
  async #answerNext(
    link: Link<Uint8Array>,
    { account, timeoutMs }: { readonly account: ReaderAccount; readonly timeoutMs: number },
    signal: AbortSignal,
  ): Promise<Start | 'ended' | undefined> {
    // The reader of a list asks again only when the list has changed.
    const timer = account.lists.has(link)
      ? undefined
      : this.#options.scope.runtime.setTimer(timeoutMs, () => this.#closeSilent(link, timeoutMs));
    const message = await link.receive().finally(() => timer?.cancel());
    if (message === undefined) return 'ended';
    this.admitted.setListing(link, undefined);
    if (account.requests >= REQUESTS_MAX) throw tooMany(`${REQUESTS_MAX} open requests`);
    if (message[0] === Kind.List) count(account.lists, link, 'replays, views and mirrors');
    if (message[0] === Kind.Read) count(account.reads, link, 'links that read a log');
    account.requests++;
    try {
      return await this.#answer(link, message, signal);
    } finally {
      account.requests--;
    }
  }

  #closeSilent(link: Link<Uint8Array>, timeoutMs: number): void {
    this.#options.onRefused(StoreCode.Timeout);
    void link.close(StoreCode.Timeout, `no request has arrived within ${timeoutMs} ms`);
  }

  /** Answers a request. For a request to read a log, it only returns what to read. */
  async #answer(
    link: Link<Uint8Array>,
    message: Uint8Array,
    signal: AbortSignal,
  ): Promise<Start | undefined> {
    if (message[0] === Kind.Read) return await this.#startOf(link, decodeRead(message));
    if (message[0] === Kind.List) await this.#list(link, decodeList(message), signal);
    else if (message[0] === Kind.AskSnapshot) await this.#snapshot(link, decodeAskSnapshot(message), signal);
    else if (message[0] === Kind.Introduce) {
      await this.#feed(link, decodeIntroduce(message));
      await link.sendEncoded(encodeIntroduced(), { signal });
    } else throw new DecodeError('malformed', `a request of kind ${message[0]}`);
    await link.flushed({ signal });
    return undefined;
  }

  async #list(link: Link<Uint8Array>, request: ListRequest, signal: AbortSignal): Promise<void> {
    const readerSinceMs =
      this.#options.scope.runtime.now() - (request.readerAgeMs ?? Number.NEGATIVE_INFINITY);
    const served = await this.#admitToStream(link, request.entry, request.stream);
    while (served.reopened !== undefined) await served.reopened;
    const summary = summaryOf(served);
    const logs = served.servedLogs.slice(0, LOGS_MAX);
    const offers = await Promise.all(logs.map((log) => offerOf(log, request.sinceMs, readerSinceMs)));
    await link.sendEncoded(encodeLogs(offers), { signal });
    this.admitted.setListing(link, { served, summary });
  }

  async #startOf(link: Link<Uint8Array>, request: ReadLogRequest): Promise<Start> {
    const { identity, from, lastMs } = request;
    const served = await this.#admitToStream(link, request.entry, identity.stream);
    const log = findLog(served, request);
    const { next } = log.extent;
    const differs =
      from > next || (await hasOtherData(log, request).catch((error) => this.#rethrow(log, error)));
    if (!differs) return { log, from };
    if (log.isOwn && lastMs !== undefined)
      this.#options.onContradicted(identity, log.contradictedBy(link.peer));
    throw from > next
      ? new RequestRefusal(StoreCode.Ahead, `${from} lies beyond the end, which is ${next}`)
      : new RequestRefusal(StoreCode.OtherData, `the data before ${from} differs`);
  }

  async #read(
    reading: Omit<Reading, 'onSent' | 'onDamaged' | 'onStart'>,
    signal: AbortSignal,
  ): Promise<void> {
    const { log, link } = reading;
    const { onSent, onUnreadable, lookUp } = this.#options;
    const isReplica = (): boolean => lookUp(link.peer)?.offers(storeIdOf(log.identity.stream)) === true;
    const onStart = (position: () => Sequence): void =>
      this.memoryLogReaders.add(link, { log, position, isReplica });
    const onDamaged = ({ first, next }: DamagedRange): void =>
      onUnreadable(log.identity, `the offsets from ${first} up to ${next} are damaged, or the disk fails`);
    try {
      await Promise.all([
        serveReading({ ...reading, onSent, onDamaged, onStart }, signal),
        receiveReports(log, link, signal),
      ]);
    } catch (error) {
      this.#rethrow(log, error);
    } finally {
      this.memoryLogReaders.delete(link);
    }
  }

  /** Throws an error again, and reports it if the storage has failed. */
  #rethrow(log: ServedLog, error: unknown): never {
    if (error instanceof LogStorageError && error.reason !== 'closed')
      this.#options.onUnreadable(log.identity, error.message);
    throw error;
  }

  async #snapshot(link: Link<Uint8Array>, request: AskSnapshot, signal: AbortSignal): Promise<void> {
    const served = this.#options.findView(request.view);
    if (served === undefined) throw notFound('this node does not have this view');
    await this.#admit(link, request.entry, served);
    if (request.wantsFresh === true) {
      const limits = { what: 'making a snapshot', timeoutMs: FRESH_SNAPSHOT_MS, signal };
      // The previous snapshot is better than none.
      await withTimeout(this.#options.scope.runtime, limits, () => served.refreshSnapshot(link.peer)).catch(
        () => {},
      );
    }
    await serveSnapshot({ link, request, offer: served.servedSnapshot(request.hash) }, signal);
  }

  /** Adds a peer's own entry to the catalog. Its request, or a change of its tags, may arrive before the gossip about it. */
  async #feed({ peer }: Link<Uint8Array>, entry: Uint8Array): Promise<void> {
    const { discovery, lookUp } = this.#options;
    try {
      // An entry that is not newer than the known one is rejected before its signature is checked.
      if (entry.length > 0) await discovery.feed(entry, peer);
    } catch (error) {
      // An unknown peer would be refused, and would report the data as missing.
      if (error instanceof EntryRefusedError && error.reason === 'throttled' && lookUp(peer) === undefined)
        throw new RequestRefusal(StoreCode.TooMany, 'this peer has sent too many catalog entries');
    }
  }

  async #admitToStream(link: Link<Uint8Array>, entry: Uint8Array, stream: StreamId): Promise<Served> {
    const served = this.#options.find(stream);
    if (served !== undefined) await this.#admit(link, entry, served);
    // The stream may have been withdrawn in the meantime. The reader would then wait for ever at the end of a closed log.
    if (served !== undefined && served === this.#options.find(stream)) return served;
    throw notFound(`the stream ${shortId(stream)} is not retained here`);
  }

  /** Checks whether a peer may read. */
  async #admit(link: Link<Uint8Array>, entry: Uint8Array, guarded: Guarded): Promise<void> {
    const { lookUp } = this.#options;
    const tickets = this.admitted.ticketsOf(guarded);
    await this.#feed(link, entry);
    await tickets.settled(link.peer);
    const info = lookUp(link.peer);
    if (info === undefined) throw new RequestRefusal(StoreCode.NotAllowed, NOT_IN_CATALOG);
    const reason = this.admitted.refusalOf(guarded, info);
    if (reason !== undefined) throw new RequestRefusal(StoreCode.NotAllowed, reason);
    this.admitted.add(link, guarded, info);
  }
}

/** Receives what mirrors report. Skips everything else: it would otherwise fill the receive buffers of hundreds of links. */
async function receiveReports(log: ServedLog, link: Link<Uint8Array>, signal: AbortSignal): Promise<void> {
  await log.replication?.listen(link, log, signal);
  // A variable would keep the last message in memory.
  while (await link.receive().then((message) => message !== undefined));
}

/** @param readerSinceMs The latest monotonic time at which the reader can have been created. */
async function offerOf(
  log: ServedLog,
  sinceMs: number | undefined,
  readerSinceMs: number,
): Promise<LogOffer> {
  const { extent, identity, isOwn } = log;
  const since = sinceMs === undefined ? undefined : await log.storage.offsetAt(sinceMs);
  return {
    ...extent,
    producer: identity.producer,
    log: identity.log,
    isOwn,
    since: since === undefined ? undefined : Math.max(since, extent.first),
    newFrom: log.startIfAfter(readerSinceMs),
  };
}

function findLog(served: Served, { identity: { producer, log } }: ReadLogRequest): ServedLog {
  const found = served.servedLog({ producer, log });
  if (found !== undefined) return found;
  if (!served.servedLogs.some(({ identity }) => identity.producer === producer))
    throw notFound(`no log of ${shortId(producer)} is retained here`);
  throw new RequestRefusal(
    StoreCode.OtherLog,
    `another log of ${shortId(producer)} is retained here, not ${log}`,
  );
}

/** Adds a link to those of its kind, unless they have reached their limit. */
function count(links: Set<object>, link: Link<Uint8Array>, kind: string): void {
  if (links.size >= LINKS_MAX && !links.has(link)) throw tooMany(`${LINKS_MAX} ${kind}`);
  links.add(link);
}

function tooMany(limit: string): RequestRefusal {
  return new RequestRefusal(StoreCode.TooMany, `one peer may have at most ${limit}`);
}

function notFound(reason: string): RequestRefusal {
  return new RequestRefusal(StoreCode.NotFound, reason);
}

/** Returns undefined if the link has ended by itself. */
function refusalFor(error: Error, signal: AbortSignal): { code: number; message: string } | undefined {
  if (error instanceof RequestRefusal) return error;
  if (error instanceof LinkEndedError || (error instanceof AbortedError && signal.aborted)) return undefined;
  const { message } = error;
  if (error instanceof DecodeError) return { code: StoreCode.Malformed, message };
  if (error instanceof LogStorageError) return { code: StoreCode.Unreadable, message };
  throw error;
}
