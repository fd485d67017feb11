/** Measures the CPU time of tracing in a process without an OpenTelemetry SDK. */
import { setImmediate } from 'node:timers/promises';
import { activeTrace } from '@mosaik/primitives';
import { reportReady } from '../../child.ts';
import { watchPauses } from '../../pauses.ts';
import { datumCodec, payloads } from '../streams/payload.ts';

const { create } = payloads['75B'];

/** Number of turns of the event loop over which a run spreads its calls. The loop itself would otherwise be the longest pause. */
const TURNS = 100;

type Call = (index: number) => unknown;

/** Counts the results, because V8 leaves out calls whose results are not used. */
function countResults(from: number, to: number, call: Call): number {
  let results = 0;
  for (let index = from; index < to; index++) if (call(index) !== undefined) results++;
  return results;
}

/** Returns the CPU time of each call, in ns. */
async function nanosecondsOf(calls: number, call: Call): Promise<number> {
  const before = process.cpuUsage();
  const perTurn = Math.ceil(calls / TURNS);
  let results = 0;
  for (let from = 0; from < calls; from += perTurn) {
    results += countResults(from, Math.min(calls, from + perTurn), call);
    await setImmediate();
  }
  const { user, system } = process.cpuUsage(before);
  if (results !== 0 && results !== calls) throw new Error('Some calls had no result.');
  return ((user + system) * 1000) / calls;
}

watchPauses();
reportReady('', {
  trace: (calls = 1) => nanosecondsOf(calls, activeTrace),
  encode: (calls = 1) => nanosecondsOf(calls, (index) => datumCodec.encode(create(index))),
});
