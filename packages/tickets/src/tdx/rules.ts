import {
  type PeerInfo,
  type Ticket,
  type TicketPeriod,
  type TicketRules,
  ticketRules,
} from '@mosaik/discovery';
import {
  createLog,
  InvalidArgumentError,
  PACED,
  requireKnownOptions,
  requireObject,
  requirePositive,
  requireSwitches,
  shortId,
  yieldNow,
} from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import {
  type AcceptedStatuses,
  checkEvidence,
  type ImageMeasurements,
  type Policy,
} from './check-evidence.ts';
import { QuoteRefusedError } from './errors.ts';
import { EvidenceClient } from './evidence-client.ts';
import { decodeTicket, TDX_CLASS } from './ticket.ts';
import type { Collateral } from './verify/collateral.ts';
import { type Measurements, measurementNames } from './verify/quote.ts';
import { type Trusted, warnOfRoots } from './verify/verify-quote.ts';

const log = createLog('tickets:tdx');

const DAY_MS = 86_400_000;
const REQUIRED = ['mrtd', 'rtmr1', 'rtmr2'] as const;

/** Options of {@link tdxRules}. */
export interface TdxRulesOptions extends Trusted {
  /** Name and version of the rules, such as `shop-image/4`. Part of the id of a group. */
  readonly signature: string;
  /** Accepted images. */
  readonly measurements: readonly ImageMeasurements[];
  readonly accept?: AcceptedStatuses | undefined;
  /** Maximum time from now to the end of a ticket, in ms. Default one day. */
  readonly maxLifetimeMs?: number | undefined;
  /**
   * Collateral for the platforms of the peers. By default, only the collateral that peers send is used. Of both, the newer one counts. Call
   * `recheck()` after it has changed.
   */
  readonly collateral?: Collateral | (() => Collateral) | undefined;
}

/**
 * Creates ticket rules that require a peer to run an accepted image in a TDX guest. The peer gets such tickets with `attest`.
 *
 * @throws {InvalidArgumentError} when an option is missing, invalid or does not exist.
 */
export function tdxRules(options: TdxRulesOptions): TicketRules & { recheck(): void } {
  const policy = policyOf(options);
  warnOfRoots(options);
  /** Returns the failed check as a string. */
  const examine = async (
    ticket: Ticket,
    peer: PeerInfo,
    transport?: Transport,
  ): Promise<TicketPeriod | string> => {
    const content = decodeTicket(ticket);
    if (content === undefined) return 'the ticket is malformed';
    if (transport === undefined) throw new Error('only a running node can get the quote of a peer');
    const evidence = await EvidenceClient.of(transport).get(peer.peer, content);
    // A check takes milliseconds, and `recheck` starts one for each peer.
    await yieldNow(transport.runtime, PACED);
    try {
      return checkEvidence(evidence, { peer, endMs: content.endMs }, policy);
    } catch (error) {
      if (error instanceof QuoteRefusedError) return error.message;
      throw error;
    }
  };
  return ticketRules({
    signature: options.signature,
    class: TDX_CLASS,
    isValid: async (ticket, peer, transport) => {
      const result = await examine(ticket, peer, transport);
      if (typeof result === 'object') return result;
      // The peer is only notified that it has no valid ticket.
      log('the ticket of node %s is refused: %s', shortId(peer.peer), result);
      return false;
    },
    explain: async (...args) => {
      const result = await examine(...args);
      return typeof result === 'string' ? result : undefined;
    },
  });
}

function policyOf(options: TdxRulesOptions): Policy {
  const { signature, measurements, accept = {}, maxLifetimeMs = DAY_MS, collateral, ...trusted } = options;
  const { serviceGuests, trustedRoots } = trusted;
  const known = { signature, measurements, accept, maxLifetimeMs, collateral, serviceGuests, trustedRoots };
  requireKnownOptions(options, known);
  if (typeof signature !== 'string' || signature === '')
    throw new InvalidArgumentError(
      'signature',
      'must be a string such as shop-image/4',
      signature || 'nothing',
    );
  if (!Array.isArray(measurements) || measurements.length === 0)
    throw new InvalidArgumentError(
      'measurements',
      'must be a list of accepted images',
      measurements ?? 'nothing',
    );
  if (!['undefined', 'object', 'function'].includes(typeof collateral))
    throw new InvalidArgumentError(
      'collateral',
      'must be an object, or a function that returns one',
      collateral,
      {
        remedy: 'Read the file, and parse it with JSON.parse',
      },
    );
  const { SWHardeningNeeded, ConfigurationNeeded, OutOfDate } = accept;
  requireKnownOptions(accept, { SWHardeningNeeded, ConfigurationNeeded, OutOfDate }, 'accept');
  requireSwitches({
    'accept.SWHardeningNeeded': SWHardeningNeeded,
    'accept.ConfigurationNeeded': ConfigurationNeeded,
  });
  if (OutOfDate !== undefined && !Number.isFinite(OutOfDate))
    throw new InvalidArgumentError(
      'accept.OutOfDate',
      'must be a time in ms since the Unix epoch',
      OutOfDate,
    );
  return {
    ...trusted,
    measurements: measurements.map(readImage),
    accept,
    maxLifetimeMs: requirePositive('maxLifetimeMs', maxLifetimeMs),
    collateral: typeof collateral === 'object' ? () => collateral : collateral,
  };
}

/** Checks the measurements of an image, and returns them in lowercase. */
function readImage(image: ImageMeasurements): ImageMeasurements {
  requireObject('measurements', image);
  const missing = REQUIRED.find((name) => image[name] === undefined);
  if (missing !== undefined)
    throw new InvalidArgumentError(
      'measurements',
      `must contain ${REQUIRED.join(', ')}`,
      `none for ${missing}`,
      {
        remedy: 'Otherwise a guest with the same firmware could run any program',
      },
    );
  const entries = Object.entries(image).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries)
    if (!measurementNames.includes(name as keyof Measurements) || !/^[0-9a-f]{96}$/i.test(value))
      throw new InvalidArgumentError(
        'measurements',
        'must contain hashes of 96 hex digits',
        `${name}: ${value}`,
      );
  return Object.fromEntries(entries.map(([name, value]) => [name, value.toLowerCase()])) as ImageMeasurements;
}
