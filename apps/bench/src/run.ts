import { takeLongestPauseOfAll } from './child.ts';
import { isWanted, type Options } from './options.ts';
import type { Peers } from './peers/peers.ts';
import type { Result } from './result.ts';
import type { Suite, SuiteContext } from './suite.ts';

/** Outcome of a session. */
export interface Outcome {
  readonly results: readonly Result[];
  /** Results that could not be measured: their names and the error. */
  readonly failures: readonly string[];
}

/** Runs the suites with selected results, one after the other. */
export async function runSuites(
  suites: readonly Suite[],
  peers: Peers,
  options: Pick<Options, 'only'> & { readonly runs: number },
): Promise<Outcome> {
  const results: Result[] = [];
  const failures: string[] = [];
  const wants = (...names: readonly string[]): boolean => names.some((name) => isWanted(name, options));
  const attempt = async (what: string, work: () => Promise<void>): Promise<void> => {
    try {
      await work();
    } catch (error) {
      failures.push(`${what}: ${error instanceof Error ? error.stack : String(error)}`);
    }
  };
  const context: SuiteContext = {
    runs: options.runs,
    peers,
    progress: (text) => console.error(`· ${text}`),
    wants,
    async measure(names, work) {
      if (!wants(...names)) return;
      await attempt(names.join(', '), async () => {
        takeLongestPauseOfAll();
        const taken = await work();
        const pauses = takeLongestPauseOfAll();
        const wanted = taken.filter((result) => wants(result.name) && isMeasured(result));
        for (const result of wanted) {
          // A measurement of several sizes reports the pauses of each size itself.
          const { pauseMs, workMs } = { ...pauses, ...result };
          results.push({ ...result, pauseMs: pauseMs || undefined, workMs: workMs || undefined });
        }
        // The table only follows at the end, and a session can take an hour.
        for (const result of wanted) context.progress(describe(result));
      });
    },
  };
  for (const suite of suites.filter((candidate) => wants(...candidate.results))) {
    context.progress(`${suite.name}: ${suite.about}`);
    await attempt(suite.name, () => suite.run(context));
  }
  return { results, failures };
}

/** Whether mosaik or the peer could be measured. Other results are not shown. */
function isMeasured({ ours, peer }: Result): boolean {
  return !(Number.isNaN(ours) && Number.isNaN(peer));
}

function describe({ name, ours, peer, unit }: Result): string {
  const own = `${name}: ${Number(ours.toPrecision(3))} ${unit}`;
  return Number.isNaN(peer) ? own : `${own}, peer ${Number(peer.toPrecision(3))}`;
}
