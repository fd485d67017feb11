import { startChild } from '../../child.ts';
import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';

const KEYS = 100_000;
const MEMBER = new URL('./large-view-member.ts', import.meta.url);

export const largeViewNames: readonly string[] = ['store/large-view-snapshot', 'store/large-view-join'];

/** Measures how long a view with 100 MB needs for a snapshot, and how long a new process needs to restore it. */
export async function measureLargeView(context: SuiteContext): Promise<Result[]> {
  context.progress(`store/large-view: ${KEYS} keys of 1 KiB`);
  const runs: number[][] = [];
  for (let run = 0; run < context.runs; run++) {
    await using first = await startChild(MEMBER, ['']);
    const snapshotMs = (await first.request('snapshot', KEYS)) as number;
    await using second = await startChild(MEMBER, [first.ready]);
    runs.push([snapshotMs, (await second.request('join', KEYS)) as number]);
  }
  return largeViewNames.map((name, place) =>
    resultOf(
      { name, unit: 'ms', peerName: '', isTime: true },
      runs.map((times) => ({ ours: times[place], peer: undefined })),
    ),
  );
}
