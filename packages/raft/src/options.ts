import { invariant } from './invariant.ts';
import type { RaftOptions, StoredState } from './raft.ts';
import { type Rules, safeRules } from './test-overrides.ts';

/** Overrides for tests. Not part of the public contract. */
export interface TestOptions {
  readonly rules?: Partial<Rules>;
}

/** Options with their defaults applied. */
export type Options = Required<Omit<RaftOptions, 'stored'>> & { readonly rules: Rules };

const mebibyte = 2 ** 20;

const defaults = {
  preference: 'normal',
  recordsFirstVoters: false,
  heartbeatTicks: 1,
  electionTicks: 10,
  minElectionTicks: () => 0,
  minTerm: () => 0,
  reluctantFactor: 3,
  appendBytesMax: mebibyte,
  inflightBytesMax: 8 * mebibyte,
  inflightMessagesMax: 256,
  unappliedBytesMax: 64 * mebibyte,
  applyingBytesMax: 4 * mebibyte,
  unwrittenBytesMax: 4 * mebibyte,
  retainedBytesMax: 16 * mebibyte,
  recentEntries: 64,
  readsMax: 65_536,
} as const;

export function withDefaults({ stored: _, rules, ...given }: RaftOptions & TestOptions): Options {
  const options: Options = { ...defaults, ...given, rules: { ...safeRules, ...rules } };
  invariant(options.heartbeatTicks >= 1, 'heartbeatTicks must be at least 1');
  invariant(
    options.electionTicks > options.heartbeatTicks,
    'the election timeout must be longer than the time between heartbeats',
  );
  invariant(options.reluctantFactor >= 1, 'reluctance must be at least 1');
  return options;
}

/** Requires a consistent stored log. An inconsistent one is corrupted in a way that the storage did not detect. */
export function checkStored({ hardState, snapshot, entries = [] }: StoredState): void {
  // The log checks the order of the entries when it appends them.
  const lastTerm = entries.at(-1)?.term ?? snapshot?.term ?? 0;
  invariant((hardState?.term ?? 0) >= lastTerm, 'the stored term is older than the stored log');
}
