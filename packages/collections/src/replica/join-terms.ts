import type { ConsensusOptions, GroupKey, JoinOptions, Storage } from '@mosaik/groups';
import { InvalidArgumentError } from '@mosaik/primitives';
import type { Command, CommandResult } from '../state/command.ts';
import type { Conversions } from '../state/conversion.ts';

/** Options with which a handle joins the group. */
export type JoinGroupOptions = {
  readonly isWriter: boolean;
  /** The key as given to this handle. Another handle of this node may have the read key. */
  readonly key: GroupKey;
  /** Whether to join an existing group only. */
  readonly mustExist?: boolean | undefined;
  readonly consensus?: ConsensusOptions | undefined;
} & Pick<JoinOptions<Command, CommandResult, null, null>, 'storage' | 'acceptIf'>;

/** The options with which this node's member has joined. */
export type JoinTerms = JoinGroupOptions & {
  readonly storage: Storage;
  /** With `mustExist`, the version that the group applies. */
  readonly activeVersion?: number | undefined;
};

/**
 * Turns the determinism guard off by default if the group runs no code of the program, which only a migration does. The guard takes up to half of
 * the time of a write, and slows down all promises of the process. Tests keep it.
 */
export function consensusOf(
  { consensus }: JoinTerms,
  conversions: Conversions | undefined,
): ConsensusOptions | undefined {
  const environment = (globalThis as { process?: { env?: { NODE_ENV?: string } } }).process?.env?.NODE_ENV;
  const migrates = conversions?.values().some((convert) => convert !== undefined) === true;
  if (migrates || environment === 'test') return consensus;
  return { ...consensus, guardDeterminism: consensus?.guardDeterminism ?? false };
}

/** Whether a handle needs rights that this node's member does not have yet. */
export function needsMore(terms: JoinTerms, { isWriter, mustExist }: JoinGroupOptions): boolean {
  return (isWriter && !terms.isWriter) || (terms.mustExist === true && mustExist !== true);
}

/** Refuses options that would have no effect, because the handles of a node share one member. */
export function requireSameOptions(
  name: string,
  { present, given }: { readonly present: JoinTerms; readonly given: JoinGroupOptions },
): void {
  const isSame: Readonly<Record<string, boolean>> = {
    storage: given.storage === undefined || given.storage.description === present.storage.description,
    acceptIf: given.acceptIf === undefined || given.acceptIf === present.acceptIf,
    consensus: Object.entries(given.consensus ?? {}).every(
      ([option, value]) => present.consensus?.[option as keyof ConsensusOptions] === value,
    ),
  };
  for (const [option, matches] of Object.entries(isSame)) {
    if (matches) continue;
    throw new InvalidArgumentError(
      option,
      'must be the same for all handles of a collection on a node',
      'another one',
      {
        remedy: `Close the other handles of "${name}" first, or leave out the option to share their replica`,
      },
    );
  }
}
