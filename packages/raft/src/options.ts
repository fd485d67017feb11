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
  let last = { index: snapshot?.index ?? 0, term: snapshot?.term ?? 0 };
  for (const entry of entries) {
    invariant(entry.index === last.index + 1, `the stored log has a hole before ${entry.index}`);
    invariant(entry.term >= last.term, `the stored log's term falls at ${entry.index}`);
    last = entry;
  }
  invariant((hardState?.term ?? 0) >= last.term, 'the stored term is older than the stored log');
}
