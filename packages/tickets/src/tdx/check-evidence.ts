import type { PeerInfo, TicketPeriod } from '@mosaik/discovery';
import { atStep, ensure } from './errors.ts';
import { decodeEvidence } from './evidence.ts';
import { reportDataOf } from './ticket.ts';
import type { Collateral } from './verify/collateral.ts';
import { newestCollateral } from './verify/newest-collateral.ts';
import type { Measurements } from './verify/quote.ts';
import { problemsOf, type TcbStatus } from './verify/status.ts';
import { Validity } from './verify/validity.ts';
import { examineQuote, type Trusted } from './verify/verify-quote.ts';

/** The clock of a guest may be ahead by this time. Otherwise a renewed ticket with the longest lifetime would not have begun yet. */
const CLOCK_TOLERANCE_MS = 30_000;

/**
 * Measurements of an accepted image, in hex: its firmware (`mrtd`), kernel (`rtmr1`), and kernel command line with initrd (`rtmr2`). Others can be
 * added. `rtmr0` differs between machine sizes.
 */
export type ImageMeasurements = Pick<Measurements, 'mrtd' | 'rtmr1' | 'rtmr2'> & Partial<Measurements>;

/** States of a platform that are accepted besides `UpToDate`. A combined state needs each of its parts. */
export interface AcceptedStatuses {
  /** Software has to protect itself against an attack on the CPU. */
  readonly SWHardeningNeeded?: boolean | undefined;
  /** The firmware settings of the machine may allow an attack. */
  readonly ConfigurationNeeded?: boolean | undefined;
  /** The firmware is old. The value is the time until which it is accepted, in ms since the Unix epoch. */
  readonly OutOfDate?: number | undefined;
}

/** Conditions of a rule. */
export interface Policy extends Trusted {
  readonly measurements: readonly ImageMeasurements[];
  readonly accept: AcceptedStatuses;
  readonly maxLifetimeMs: number;
  readonly collateral: (() => Collateral) | undefined;
}

/**
 * Checks the evidence for a ticket of a peer. The result does not depend on the current time.
 *
 * @throws {QuoteRefusedError} when the ticket is never valid.
 */
export function checkEvidence(
  bytes: Uint8Array,
  { peer, endMs }: { readonly peer: PeerInfo; readonly endMs: number },
  policy: Policy,
): TicketPeriod {
  const own = policy.collateral?.();
  const { quote, collateral } = atStep('format', () => decodeEvidence(bytes));
  const validity = new Validity();
  const newest = atStep('revocation', () => newestOf(collateral, own));
  const { status, measurements, reportData } = examineQuote(quote, newest, policy, validity);
  atStep('status', () => checkStatus(status, policy.accept, validity));
  atStep('measurements', () => {
    const isAccepted = policy.measurements.some((image) =>
      Object.entries(image).every(([name, value]) => measurements[name as keyof Measurements] === value),
    );
    ensure(isAccepted, `the guest runs another image, with the mrtd ${measurements.mrtd}`);
  });
  atStep('binding', () => {
    const expected = reportDataOf(peer.network, peer.peer, endMs);
    ensure(Buffer.compare(expected, reportData) === 0, 'it was made for another network, peer or ticket');
    validity.check('the ticket', endMs - policy.maxLifetimeMs - CLOCK_TOLERANCE_MS, endMs);
  });
  return { fromMs: validity.fromMs, untilMs: validity.untilMs };
}

function newestOf(sent: Collateral | undefined, own: Collateral | undefined): Collateral | undefined {
  return sent === undefined || own === undefined ? (sent ?? own) : newestCollateral(sent, own);
}

function checkStatus(status: TcbStatus, accept: AcceptedStatuses, validity: Validity): void {
  for (const problem of problemsOf(status)) {
    const accepted = problem === 'Revoked' || problem === 'Unknown' ? false : accept[problem];
    ensure(accepted !== undefined && accepted !== false, `the state of the platform is ${status}`);
    if (typeof accepted === 'number') validity.check('the state', Number.NEGATIVE_INFINITY, accepted);
  }
}
