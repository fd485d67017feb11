/** One line of the output. For rates, more is better. For times, less is better. */
export interface Result {
  /** Stable name, so that results can be compared over time, such as `link/64KiB`. */
  readonly name: string;
  readonly unit: string;
  /** Median of all runs. NaN (null in JSON) if it was not measured. */
  readonly ours: number;
  /** The same for the peer in the same session. NaN (null in JSON) if there is no peer. */
  readonly peer: number;
  readonly peerName: string;
  /** How many times better mosaik is than the peer. Above 1, mosaik is faster, for rates and for times. */
  readonly ratio: number;
  /** Longest pause of the event loop of any process with a mosaik node during the measurement, in ms. Undefined if there was none. */
  readonly pauseMs?: number | undefined;
  /** Most CPU time that the main thread of such a process has used without running a timer, in ms. */
  readonly workMs?: number | undefined;
  /** All runs of mosaik and the peer, in the order in which they were measured. */
  readonly runs: readonly Run[];
}

export interface Run {
  readonly ours: number;
  readonly peer: number;
}

/** Name and unit of a result. */
export interface ResultName {
  readonly name: string;
  readonly unit: string;
  readonly peerName: string;
  /** Whether less is better, as for times and resource usage. */
  readonly isTime?: boolean;
}

/** Computes a result from several runs. It uses medians, which a single bad run does not change. */
export function resultOf(
  about: ResultName,
  taken: readonly { readonly ours: number | undefined; readonly peer: number | undefined }[],
): Result {
  const runs = taken.map(({ ours = Number.NaN, peer = Number.NaN }) => ({ ours, peer }));
  const ours = median(runs.map((run) => run.ours));
  const peer = median(runs.map((run) => run.peer));
  const { name, unit, peerName } = about;
  return { name, unit, ours, peer, peerName, ratio: about.isTime ? peer / ours : ours / peer, runs };
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2;
}

/** Returns a quantile. Undefined if there are no values. */
export function percentile(values: readonly number[] | undefined, share: number): number | undefined {
  if (values === undefined) return undefined;
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))];
}

const SHARES = [0.5, 0.99];

/** Names of the latency results of a suite. Results for a second peer have a suffix. */
export function roundTripNames(suite: string, suffix = ''): string[] {
  return SHARES.map((share) => `${suite}/rtt-p${share * 100}${suffix}`);
}

/** Computes latency results from runs with many round trips each, in ms. */
export function roundTripResults(
  suite: string,
  peerName: string,
  taken: readonly {
    readonly ours: readonly number[] | undefined;
    readonly peer: readonly number[] | undefined;
  }[],
  suffix = '',
): Result[] {
  return SHARES.map((share) =>
    resultOf(
      { name: `${suite}/rtt-p${share * 100}${suffix}`, unit: 'ms', peerName, isTime: true },
      taken.map(({ ours, peer }) => ({ ours: percentile(ours, share), peer: percentile(peer, share) })),
    ),
  );
}
