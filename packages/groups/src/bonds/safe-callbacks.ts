import { createLog, invariant, type PeerId, shortId, type TurnBudget, toError } from '@mosaik/primitives';
import type { Bond, BondEnd, BondedGroup } from './bond.ts';

const log = createLog('groups:bonds');

interface SafeCallbacksOptions {
  readonly bonds: Map<PeerId, Bond>;
  /** Shared by all groups of the node, because the failure of one peer may concern thousands of them. */
  readonly budget: TurnBudget;
  readonly onBonded: (peer: PeerId) => void;
}

/** A group whose callbacks do not throw. */
export interface SafeGroup extends BondedGroup {
  /** Notifies the group at once of all bonds that have ended. */
  reportEnds(): void;
}

/**
 * Wraps a group for use by connections. It keeps `bonds` up to date and catches exceptions of the group's callbacks. An exception is
 * reported to that group and does not end the bonds of other groups.
 *
 * The end of a bond or a suspicion is reported in a later turn if the budget is used up. An end always precedes the next bond with that peer.
 */
export function safeCallbacks(
  group: BondedGroup,
  { bonds, budget, onBonded }: SafeCallbacksOptions,
): SafeGroup {
  const unreported = new Map<Bond, BondEnd>();
  const guarded = (call: () => void): void => {
    try {
      call();
    } catch (thrown) {
      group.onFault(toError(thrown));
    }
  };
  const withinBudget = (report: () => void): void => {
    if (budget.spendItems() === undefined) report();
    else void budget.admit().then(report);
  };
  const reportEnd = (bond: Bond | undefined): void => {
    const end = bond && unreported.get(bond);
    if (bond === undefined || end === undefined) return;
    unreported.delete(bond);
    bonds.delete(bond.peer);
    log('%s: bond with %s is over: %s', shortId(group.id), shortId(bond.peer), describeBondEnd(end));
    guarded(() => group.onEnded(bond, end));
  };
  return {
    reportEnds: () => unreported.keys().forEach(reportEnd),
    id: group.id,
    proofKey: group.proofKey,
    writers: group.writers,
    isSelective: group.isSelective,
    status: () => group.status(),
    refusalOf: (peer) => group.refusalOf(peer),
    hasVoterOn: (peer) => group.hasVoterOn?.(peer) === true,
    needsNoBondWith: (peer) => group.needsNoBondWith?.(peer) === true,
    onFault: (error) => group.onFault(error),
    onStatus: (bond) => guarded(() => group.onStatus(bond)),
    onMessage: (bond, payload) => guarded(() => group.onMessage(bond, payload)),
    onSuspected: (bond) =>
      withinBudget(() => {
        if (bond.isAlive) guarded(() => group.onSuspected(bond));
      }),
    onRefused: (peer, refusal) => guarded(() => group.onRefused(peer, refusal)),
    onBonded: (bond) => {
      reportEnd(bonds.get(bond.peer));
      invariant(!bonds.has(bond.peer), 'two bonds with one peer in one group');
      bonds.set(bond.peer, bond);
      onBonded(bond.peer);
      log('%s: bonded with %s', shortId(group.id), shortId(bond.peer));
      guarded(() => group.onBonded(bond));
    },
    onEnded: (bond, end) => {
      unreported.set(bond, end);
      withinBudget(() => reportEnd(bond));
    },
  };
}

/** Describes the end of a bond for the log. */
function describeBondEnd({ kind, code, reason }: BondEnd): string {
  return code === 0 ? `${kind}: ${reason}` : `${kind}: ${reason} (${code})`;
}
