import type { PeerInfo } from '@mosaik/discovery';
import { InvalidArgumentError, networkId, type PeerId, setLogSink, uniqueId } from '@mosaik/primitives';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkEvidence, type Policy } from '../../src/tdx/check-evidence.ts';
import { encodeEvidence } from '../../src/tdx/evidence.ts';
import { QuoteRefusedError, type QuoteStep, type TdxRulesOptions, tdxRules } from '../../src/tdx/index.ts';
import { reportDataOf } from '../../src/tdx/ticket.ts';
import { build, IMAGE, NOW, type Plan, validPlan } from './support/platform.ts';

let restoreLog: () => void;
beforeAll(() => {
  restoreLog = setLogSink(() => {}); // `trustedRoots` causes warnings.
});
afterAll(() => restoreLog());

const HOUR_MS = 3_600_000;
const END_MS = NOW + HOUR_MS;
const ME = { network: networkId('shop'), peer: uniqueId('a peer') as PeerId };

interface Changes {
  readonly plan?: (plan: Plan) => unknown;
  readonly policy?: Partial<Policy>;
  /** Peer and network that the ticket must belong to. */
  readonly claimed?: { readonly network?: string; readonly peer?: string; readonly endMs?: number };
  readonly withoutCollateral?: boolean;
}

/** Checks the ticket of a valid guest, apart from the given changes. */
function check({ plan: change, policy, claimed = {}, withoutCollateral }: Changes) {
  const plan = validPlan();
  plan.body.set(reportDataOf(ME.network, ME.peer, END_MS), 520);
  change?.(plan);
  const { quote, collateral, trustedRoots } = build(plan);
  const evidence = encodeEvidence({ quote, collateral: withoutCollateral ? undefined : collateral });
  const { endMs = END_MS, ...ids } = claimed;
  const defaults = { measurements: [IMAGE], accept: {}, maxLifetimeMs: 24 * HOUR_MS, collateral: undefined };
  return checkEvidence(
    evidence,
    { peer: { ...ME, ...ids } as PeerInfo, endMs },
    { ...defaults, trustedRoots, ...policy },
  );
}

function stepOf(changes: Changes): QuoteStep | undefined {
  try {
    check(changes);
    return undefined;
  } catch (error) {
    if (error instanceof QuoteRefusedError) return error.step;
    throw error;
  }
}

function platformIs(tcbStatus: string) {
  return ({ tcbInfo }: Plan) => Object.assign(tcbInfo.tcbLevels[0] ?? {}, { tcbStatus });
}

describe('the ticket of a guest', () => {
  it('is valid from its maximum lifetime before its end, with a tolerance of 30 s', () => {
    expect(check({})).toEqual({ fromMs: END_MS - 24 * HOUR_MS - 30_000, untilMs: END_MS });
  });

  it('ends with the collateral', () => {
    const nextUpdate = '2026-01-01T00:30:00Z';
    const { untilMs } = check({ plan: ({ tcbInfo }) => Object.assign(tcbInfo, { nextUpdate }) });
    expect(untilMs).toBe(Date.parse(nextUpdate));
  });

  it.each<[string, QuoteStep, Changes]>([
    ['of another network', 'binding', { claimed: { network: networkId('other') } }],
    ['of another peer', 'binding', { claimed: { peer: uniqueId('another peer') } }],
    ['with a later end', 'binding', { claimed: { endMs: END_MS + 1 } }],
    ['without collateral', 'status', { withoutCollateral: true }],
    [
      'with a forged quote',
      'qeReport',
      { plan: (plan) => Object.assign(plan, { qeReportSignedBy: plan.keys.stranger }) },
    ],
    [
      'with collateral without dates',
      'tcb',
      { plan: ({ tcbInfo }) => Object.assign(tcbInfo, { nextUpdate: 'soon' }) },
    ],
    ['of another firmware', 'measurements', { plan: ({ body }) => body.fill(9, 136, 137) }],
    ['of another kernel', 'measurements', { plan: ({ body }) => body.fill(9, 376, 377) }],
    ['of another command line', 'measurements', { plan: ({ body }) => body.fill(9, 424, 425) }],
    [
      'of another application',
      'measurements',
      { policy: { measurements: [{ ...IMAGE, rtmr3: '09'.repeat(48) }] } },
    ],
  ])('is refused %s', (_, step, changes) => {
    expect(stepOf(changes)).toBe(step);
  });

  it('may belong to any of several images', () => {
    const other = { ...IMAGE, mrtd: '09'.repeat(48) };
    expect(stepOf({ policy: { measurements: [other, IMAGE] } })).toBeUndefined();
  });

  it.each([
    ['SWHardeningNeeded', { SWHardeningNeeded: true }],
    ['ConfigurationNeeded', { ConfigurationNeeded: true }],
    ['ConfigurationAndSWHardeningNeeded', { ConfigurationNeeded: true, SWHardeningNeeded: true }],
    ['OutOfDate', { OutOfDate: END_MS }],
    ['OutOfDateConfigurationNeeded', { OutOfDate: END_MS, ConfigurationNeeded: true }],
  ])('of a platform that is %s needs each part of this status accepted', (status, accept) => {
    const plan = platformIs(status);
    expect(stepOf({ plan, policy: { accept } })).toBeUndefined();
    for (const name of Object.keys(accept))
      expect(stepOf({ plan, policy: { accept: { ...accept, [name]: undefined } } })).toBe('status');
  });

  it('ends when its outdated platform is no longer accepted', () => {
    const accept = { OutOfDate: NOW + 1_000 };
    expect(check({ plan: platformIs('OutOfDate'), policy: { accept } }).untilMs).toBe(NOW + 1_000);
  });

  it.each(['Revoked', 'SomethingNew'])('of a platform that is %s is never valid', (status) => {
    const accept = { SWHardeningNeeded: true, ConfigurationNeeded: true, OutOfDate: END_MS };
    expect(stepOf({ plan: platformIs(status), policy: { accept } })).toBe('status');
  });

  it('is refused by newer collateral of this node, whatever the peer has sent', () => {
    const own = (thisUpdate: string) => {
      const plan = validPlan();
      Object.assign(plan.pckCrl, { thisUpdate, revoked: [3] });
      const { collateral } = build(plan);
      return () => collateral;
    };
    expect(stepOf({ policy: { collateral: own('2025-12-02') } })).toBe('revocation');
    expect(stepOf({ policy: { collateral: own('2025-11-30') } })).toBeUndefined();
  });

  it('is refused by a later evaluation of this node, although that of the peer was issued afterwards', () => {
    const plan = validPlan();
    Object.assign(plan.tcbInfo, { issueDate: '2025-11-30T00:00:00Z', tcbEvaluationDataNumber: 20 });
    for (const level of plan.tcbInfo.tcbLevels) level.tcbStatus = 'OutOfDate';
    const { collateral } = build(plan);
    expect(stepOf({ policy: { collateral: () => collateral } })).toBe('status');
  });

  it('is checked with the collateral of this node if the peer has sent none', () => {
    const { collateral } = build(validPlan());
    expect(stepOf({ withoutCollateral: true, policy: { collateral: () => collateral } })).toBeUndefined();
  });
});

describe('tdxRules', () => {
  const valid: TdxRulesOptions = { signature: 'shop-image/1', measurements: [IMAGE] };

  it.each<[RegExp, object]>([
    [/signature must be a string/, { signature: '' }],
    [/ConfigurationNeeded must be true or false/, { accept: { ConfigurationNeeded: null } }],
    [/measurements must be a list/, { measurements: [] }],
    [
      /must contain mrtd, rtmr1, rtmr2, got none for rtmr2/,
      { measurements: [{ ...IMAGE, rtmr2: undefined }] },
    ],
    [/96 hex digits, got rtmr3: 12/, { measurements: [{ ...IMAGE, rtmr3: '12' }] }],
    [/96 hex digits, got rtmr4/, { measurements: [{ ...IMAGE, rtmr4: IMAGE.mrtd }] }],
    [/accept.OutOfDate must be a time/, { accept: { OutOfDate: true } }],
    [/accept must only contain options that exist, got Revoked/, { accept: { Revoked: true } }],
    [/collateral must be an object/, { collateral: 'collateral.json' }],
    [/maxLifetimeMs must be a number above 0/, { maxLifetimeMs: 0 }],
    [/must only contain options that exist/, { measurement: [] }],
  ])('reports invalid options: %s', (message, change) => {
    const create = () => tdxRules({ ...valid, ...change });
    expect(create).toThrow(InvalidArgumentError);
    expect(create).toThrow(message);
  });
});
