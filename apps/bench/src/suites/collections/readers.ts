import { startChild } from '../../child.ts';
import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';

const [FEW, MANY] = [2, 40];
const FIGURES = ['writes', 'fresh'] as const;

type Figure = (typeof FIGURES)[number];

const nameOf = (figure: Figure): string => `collections/readers-${MANY}-${figure}`;

export const readersNames: readonly string[] = FIGURES.map(nameOf);

/** Measures how many readers slow down single writes and calls of `fresh()`. All readers share a process. */
export async function measureReaders(context: SuiteContext): Promise<Result[]> {
  const few = await ratesWith(context, FEW);
  const many = await ratesWith(context, MANY);
  return FIGURES.map((figure) =>
    resultOf(
      { name: nameOf(figure), unit: 'calls/s', peerName: `${FEW} readers` },
      many.map((rates, run) => ({ ours: rates[figure], peer: few[run]?.[figure] })),
    ),
  );
}

async function ratesWith(context: SuiteContext, count: number): Promise<Record<Figure, number>[]> {
  context.progress(`collections/readers: starts ${count} readers`);
  const program = new URL('./readers-member.ts', import.meta.url);
  await using writer = await startChild(program);
  await using readers = await startChild(program, [writer.ready, String(count)]);
  const runs: Record<Figure, number>[] = [];
  while (runs.length <= context.runs) {
    const writes = (await writer.request('rate')) as number;
    await readers.request('catchUp');
    runs.push({ writes, fresh: (await readers.request('rate')) as number });
  }
  // The first run is a warm-up.
  return runs.slice(1);
}
