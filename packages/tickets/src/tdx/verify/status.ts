import type { Fields } from './fields.ts';

/** Reasons for which a platform is not up to date. */
export type Problem = 'SWHardeningNeeded' | 'ConfigurationNeeded' | 'OutOfDate' | 'Revoked' | 'Unknown';

/** State of the firmware and configuration of a platform, in the words of Intel. `Unknown` means that no collateral was given. */
export type TcbStatus =
  Problem | 'UpToDate' | 'OutOfDateConfigurationNeeded' | 'ConfigurationAndSWHardeningNeeded';

/** The problems that each status stands for. The worst status comes first. */
const PROBLEMS: Readonly<Record<TcbStatus, readonly Problem[]>> = {
  Unknown: ['Unknown'],
  Revoked: ['Revoked'],
  OutOfDateConfigurationNeeded: ['OutOfDate', 'ConfigurationNeeded'],
  OutOfDate: ['OutOfDate'],
  ConfigurationAndSWHardeningNeeded: ['ConfigurationNeeded', 'SWHardeningNeeded'],
  ConfigurationNeeded: ['ConfigurationNeeded'],
  SWHardeningNeeded: ['SWHardeningNeeded'],
  UpToDate: [],
};

const ranked = Object.keys(PROBLEMS) as readonly TcbStatus[];

/** A status with the security advisories that explain it. */
export interface TcbLevel {
  readonly status: TcbStatus;
  readonly advisories: readonly string[];
}

/** Reads a TCB level of the collateral. */
export function levelOf(level: Fields): TcbLevel {
  const status = level.string('tcbStatus');
  return {
    status: Object.hasOwn(PROBLEMS, status) ? (status as TcbStatus) : 'Unknown',
    advisories: level.has('advisoryIDs') ? level.strings('advisoryIDs') : [],
  };
}

/** Combines the levels of the parts of a platform. The status has the problems of all parts. */
export function worstOf(levels: readonly TcbLevel[]): TcbLevel {
  const problems = new Set<Problem>(levels.flatMap(({ status }) => PROBLEMS[status]));
  // `ranked` begins with the statuses that include others, such as outdated firmware, which may lack any protection.
  const status = ranked.find((one) => PROBLEMS[one].every((problem) => problems.has(problem))) ?? 'Unknown';
  return { status, advisories: [...new Set(levels.flatMap(({ advisories }) => advisories))].sort() };
}

/** Returns the problems that a status stands for. */
export function problemsOf(status: TcbStatus): readonly Problem[] {
  return PROBLEMS[status];
}
