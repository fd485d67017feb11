import { listTicketRules, type PeerInfo, type TicketRules } from '@mosaik/discovery';
import {
  type BackoffOptions,
  checkedBackoff,
  checkedPredicate,
  decodeCbor,
  encodeCbor,
  InvalidArgumentError,
  requireAtLeast,
  requireKnownOptions,
} from '@mosaik/primitives';
import type { OnlineWhen } from '../conditions/when.ts';
import { checkCriteria } from '../criteria/criteria.ts';
import { SHARE_CHARACTERS_MAX } from '../wire/messages.ts';
import type { ConsumerOptions } from './consumer.ts';

/** A request to subscribe has 256 KiB, of which the entry of this node takes up to 64 KiB. */
const CRITERIA_BYTES_MAX = 190 * 1_024;

/** The options of a consumer with defaults applied. */
export interface ConsumerSettings {
  readonly subscribeIf: (peer: PeerInfo) => boolean;
  readonly ticketRules: readonly TicketRules[];
  readonly criteria: unknown;
  readonly onlineWhen: OnlineWhen | undefined;
  readonly backoff: BackoffOptions;
  /** Whether attempts become rarer while a producer keeps refusing. Not with `maxProducers`, where it would keep the place of another one. */
  readonly slowsWhenRefused: boolean;
  readonly maxProducers: number;
  readonly prefer: ((a: PeerInfo, b: PeerInfo) => number) | undefined;
  readonly bufferBytes: number;
  readonly share: string | undefined;
}

/**
 * Applies the defaults.
 *
 * @throws {InvalidArgumentError} when an option is out of range or does not exist.
 * @throws {CriteriaError} when the criteria are invalid.
 */
export function consumerSettings<In>(options: ConsumerOptions<In>): ConsumerSettings {
  if (options.criteria !== undefined) checkCriteria(options.criteria);
  const settings = {
    subscribeIf: checkedPredicate('subscribeIf', options.subscribeIf) ?? (() => true),
    ticketRules: listTicketRules('ticketRules', options.ticketRules),
    // Each subscription encodes them again, and the program may change its object until then.
    criteria: options.criteria && copyOfCriteria(options.criteria),
    onlineWhen: options.onlineWhen,
    backoff: checkedBackoff(options.backoff ?? { baseMs: 100, maxMs: 5_000 }),
    maxProducers: requireAtLeast('maxProducers', 1, options.maxProducers ?? Number.POSITIVE_INFINITY),
    prefer: options.prefer,
    bufferBytes: requireAtLeast('bufferBytes', 1, options.bufferBytes ?? 1024 * 1024),
    share: options.share,
  };
  requireKnownOptions(options, settings);
  const { share = 'default' } = options;
  if (
    typeof share !== 'string' ||
    share === '' ||
    share.length > SHARE_CHARACTERS_MAX ||
    !share.isWellFormed()
  )
    throw new InvalidArgumentError(
      'share',
      `must be a well-formed string of 1 to ${SHARE_CHARACTERS_MAX} characters`,
      share,
    );
  const slowsWhenRefused = options.backoff === undefined && !Number.isFinite(settings.maxProducers);
  return { ...settings, slowsWhenRefused };
}

/** @throws {InvalidArgumentError} when the criteria do not fit into a request to subscribe. */
function copyOfCriteria(criteria: object): unknown {
  const encoded = encodeCbor(criteria);
  if (encoded.length > CRITERIA_BYTES_MAX)
    throw new InvalidArgumentError(
      'criteria',
      `must have at most ${CRITERIA_BYTES_MAX} bytes`,
      encoded.length,
    );
  return decodeCbor(encoded);
}
