import { describeLinkEnd, type LinkEnd } from '@mosaik/transport';

/** Codes with which subscriptions are closed, in addition to those of the transport. */
export const StreamCode = {
  /** The subscription cannot be decoded, or its criteria are invalid. */
  Malformed: 10400,
  /** `acceptIf` or the ticket rules of the other side reject this peer. */
  NotAllowed: 10403,
  /** This node does not produce the stream. */
  StreamNotFound: 10404,
  /** The subscriber sent no request in time. */
  Timeout: 10408,
  /** The consumer ended the subscription: `subscribeIf` rejects this producer, or another one is preferred. */
  NotWanted: 10410,
  /** The consumer fell behind by more than its queue at the producer holds. */
  TooSlow: 10413,
  /** The criteria of the consumer's node take too much of the producer's time. */
  CostlyCriteria: 10414,
  /** The producer has reached `maxConsumers`, or this peer has too many subscriptions or criteria. */
  NoCapacity: 10429,
  /** The journal of the producer has failed. */
  Failed: 10500,
} as const;

/** One of the codes in {@link StreamCode}. */
export type StreamCode = (typeof StreamCode)[keyof typeof StreamCode];

const TEXTS: Readonly<Record<number, string>> = {
  [StreamCode.Malformed]: 'malformed subscription',
  [StreamCode.NotAllowed]: 'not allowed by acceptIf',
  [StreamCode.StreamNotFound]: 'stream not found',
  [StreamCode.Timeout]: 'no subscription in time',
  [StreamCode.NotWanted]: 'not wanted by subscribeIf',
  [StreamCode.TooSlow]: 'too slow',
  [StreamCode.CostlyCriteria]: 'its criteria take too much time of the producer',
  [StreamCode.NoCapacity]: 'no capacity',
  [StreamCode.Failed]: 'the producer failed',
};

/** Human-readable text for a code, or undefined if it is not a {@link StreamCode}. */
export function describeStreamCode(code: number): string | undefined {
  return TEXTS[code];
}

/** Describes why a subscription ended, with the text of its {@link StreamCode} if it has one. */
export function describeEnd(end: LinkEnd): string {
  // Ticket rules and limits give a reason of their own.
  const hasReason =
    'code' in end && (end.code === StreamCode.NotAllowed || end.code === StreamCode.NoCapacity);
  if (hasReason && end.reason !== '') return end.reason;
  const text = 'code' in end ? describeStreamCode(end.code) : undefined;
  return text ?? describeLinkEnd(end);
}
