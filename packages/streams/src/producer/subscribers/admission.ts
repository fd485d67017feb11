import type { Discovery, PeerInfo } from '@mosaik/discovery';
import {
  DecodeError,
  type PeerId,
  type Runtime,
  type StreamId,
  shortId,
  TimeoutError,
  toError,
  withTimeout,
} from '@mosaik/primitives';
import { type Link, LinkEndedError } from '@mosaik/transport';
import { StreamCode } from '../../codes.ts';
import { NOT_IN_CATALOG } from '../../consumer/refusals.ts';
import { type Selector, selectorOf } from '../../criteria/filter.ts';
import { CriteriaError } from '../../errors.ts';
import { decodeReading, decodeSubscribe, Kind, kindOf, type Subscribe } from '../../wire/messages.ts';
import type { ReadingReport, SubscriptionRefusal, SubscriptionRequest } from './capacity.ts';

/** Time that a peer has for sending its request after it has opened a link. */
const SUBSCRIBE_MS = 10_000;
/** Time in which the catalog entry of a peer must arrive if its request does not contain it. */
const INTRODUCTION_MS = 2_000;

/** Accepts or refuses subscriptions to one stream. */
export interface Admission {
  ticketsChecked(peer: PeerId): Promise<void>;
  admit(request: SubscriptionRequest): SubscriptionRefusal | undefined;
  /** Compiles the criteria of a peer, or returns why they are refused. */
  compile(peer: PeerId, compile: () => Selector): Selector | SubscriptionRefusal;
}

interface SubscriptionAdmissionOptions {
  readonly runtime: Runtime;
  readonly discovery: Discovery;
  readonly find: (stream: StreamId) => Admission | undefined;
  /** Catalog information about a peer, this node included. */
  readonly lookUp: (peer: PeerId) => PeerInfo | undefined;
  readonly onRefused: (code: number) => void;
}

interface AdmissionContext extends SubscriptionAdmissionOptions {
  /** The entries that are being verified, by their peer. */
  readonly feeds: Map<PeerId, Promise<unknown>>;
}

/** Handles the links that peers open for subscriptions: reads the request, and accepts it or closes the link with a code. */
export function createAdmission(
  options: SubscriptionAdmissionOptions,
): (link: Link<Uint8Array>) => Promise<void> {
  const context: AdmissionContext = { ...options, feeds: new Map() };
  return async (link) => {
    const refusal = await judge(link, context);
    if (refusal === undefined) return;
    options.onRefused(refusal.code);
    await link.close(refusal.code, refusal.reason);
  };
}

/** Returns undefined if the subscription was accepted or ended by itself. */
async function judge(
  link: Link<Uint8Array>,
  options: AdmissionContext,
): Promise<SubscriptionRefusal | undefined> {
  try {
    const request = await readRequest(link, options.runtime);
    if (request === undefined) return undefined;
    const reading = { atMs: Number.NEGATIVE_INFINITY, stages: 0 };
    if (request.share === undefined) void followReports(link, reading, options.runtime);
    // Other subscriptions on a shared link rely on this entry, even if this one is refused.
    feed(link.peer, request.entry, options);
    const admission = options.find(request.stream);
    if (admission === undefined) return notFound(request.stream);
    const { stream, criteria } = request;
    const selector =
      criteria === undefined ? undefined : admission.compile(link.peer, () => selectorOf(stream, criteria));
    if (selector !== undefined && 'code' in selector) return selector;
    await options.feeds.get(link.peer);
    // The entry may come with another subscription.
    if (request.entry.length === 0 && options.lookUp(link.peer) === undefined)
      await untilKnown(link.peer, options);
    await admission.ticketsChecked(link.peer);
    const info = options.lookUp(link.peer);
    if (info === undefined) return { code: StreamCode.NotAllowed, reason: NOT_IN_CATALOG };
    // Looked up again: the producer may have been closed during the wait.
    return (
      options.find(request.stream)?.admit({ link, info, selector, reading, share: request.share }) ??
      undefined
    );
  } catch (thrown) {
    return refusalFor(toError(thrown));
  }
}

async function readRequest(link: Link<Uint8Array>, runtime: Runtime): Promise<Subscribe | undefined> {
  const what = `a subscription of ${shortId(link.peer)}`;
  const message = await withTimeout(runtime, { what, timeoutMs: SUBSCRIBE_MS }, (signal) =>
    link.receive({ signal }),
  );
  return message && decodeSubscribe(message);
}

/**
 * Records when a consumer reports that it reads, and skips its other messages. Otherwise they would stay in the receive buffer, and a peer could
 * fill those of thousands of subscriptions.
 */
async function followReports(
  link: Link<Uint8Array>,
  reading: ReadingReport,
  runtime: Runtime,
): Promise<void> {
  const take = (message: Uint8Array | undefined): boolean => {
    if (message && kindOf(message) === Kind.Reading) {
      reading.stages = decodeReading(message);
      reading.atMs = runtime.now();
    }
    return message !== undefined;
  };
  try {
    // A variable would keep the last message in memory.
    while (await link.receive().then(take));
  } catch (thrown) {
    if (thrown instanceof DecodeError) await link.close(StreamCode.Malformed, thrown.message);
  }
}

/**
 * Adds the subscriber's own catalog entry to the catalog. Its subscription, or a change of its tags, may arrive before the gossip about
 * it.
 */
function feed(peer: PeerId, entry: Uint8Array, { discovery, feeds }: AdmissionContext): void {
  if (entry.length === 0) return;
  // An entry that is not newer than the known one is rejected before its signature is checked.
  const fed = Promise.allSettled([feeds.get(peer), discovery.feed(entry, peer)]).then(() => {
    if (feeds.get(peer) === fed) feeds.delete(peer);
  });
  feeds.set(peer, fed);
}

async function untilKnown(
  peer: PeerId,
  { runtime, discovery, lookUp }: SubscriptionAdmissionOptions,
): Promise<void> {
  const limits = { what: `the entry of ${shortId(peer)}`, timeoutMs: INTRODUCTION_MS };
  const known = withTimeout(runtime, limits, (signal) =>
    discovery.watch().until(() => lookUp(peer) !== undefined, { signal }),
  );
  await known.catch(() => {});
}

function notFound(stream: StreamId): SubscriptionRefusal {
  return { code: StreamCode.StreamNotFound, reason: `stream ${shortId(stream)} is not produced here` };
}

function refusalFor(error: Error): SubscriptionRefusal | undefined {
  if (error instanceof LinkEndedError) return undefined;
  if (error instanceof TimeoutError) return { code: StreamCode.Timeout, reason: error.message };
  if (error instanceof DecodeError || error instanceof CriteriaError) {
    return { code: StreamCode.Malformed, reason: error.message };
  }
  throw error;
}
