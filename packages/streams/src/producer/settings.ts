import { listTicketRules, type PeerInfo, type TicketRules } from '@mosaik/discovery';
import { checkedPredicate, requireKnownOptions, requirePositive, requireSwitches } from '@mosaik/primitives';
import type { OnlineWhen } from '../conditions/when.ts';
import type { ProducerOptions } from './producer.ts';
import type { SubscriberLimits } from './subscribers/subscriber.ts';

export const DEFAULT_MAX_CONSUMERS = 1_024;

/** The options of a producer with defaults applied. */
export interface ProducerSettings<In> {
  readonly acceptIf: (peer: PeerInfo) => boolean;
  readonly ticketRules: readonly TicketRules[];
  readonly onlineWhen: OnlineWhen | undefined;
  readonly maxConsumers: number;
  readonly maxEgressBytesPerSecond: number;
  readonly bounds: SubscriberLimits;
  readonly disconnectLagging: boolean;
  readonly onUndelivered: ((datum: In) => void) | undefined;
}

const MIB = 1024 * 1024;

/**
 * Applies the defaults.
 *
 * @throws {InvalidArgumentError} when an option is out of range or does not exist.
 */
export function producerSettings<In>(options: ProducerOptions<In>): ProducerSettings<In> {
  requireSwitches({ disconnectLagging: options.disconnectLagging });
  const bytes = requirePositive('bufferBytes', options.bufferBytes ?? 8 * MIB);
  const settings = {
    acceptIf: checkedPredicate('acceptIf', options.acceptIf) ?? (() => true),
    ticketRules: listTicketRules('ticketRules', options.ticketRules),
    onlineWhen: options.onlineWhen,
    maxConsumers: requirePositive('maxConsumers', options.maxConsumers ?? DEFAULT_MAX_CONSUMERS),
    maxEgressBytesPerSecond: requirePositive(
      'maxEgressBytesPerSecond',
      options.maxEgressBytesPerSecond ?? Number.POSITIVE_INFINITY,
    ),
    // The soft limit is a quarter of the hard one. Consumers of similar speed can drift apart by the remaining three quarters.
    bounds: { bytes, softBytes: Math.min(MIB, bytes / 4), copiedBytes: 4 * bytes },
    disconnectLagging: options.disconnectLagging ?? true,
    onUndelivered: options.onUndelivered,
  };
  requireKnownOptions(options, { ...settings, bufferBytes: bytes });
  return settings;
}
