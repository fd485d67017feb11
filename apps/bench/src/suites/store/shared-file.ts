import { startChild } from '../../child.ts';
import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';

const MEMBER = new URL('./shared-file-member.ts', import.meta.url);
const LOADS = [
  { name: 'store/shared-file-backlogs', request: 'backlogs', count: 30 },
  { name: 'store/shared-file-removal', request: 'removal', count: 500 },
] as const;

export const sharedFileNames: readonly string[] = LOADS.map(({ name }) => name);

/** Measures the longest send to a quiet stream while other logs of its file are busy. */
export async function measureSharedFile(context: SuiteContext): Promise<Result[]> {
  const results: Result[] = [];
  for (const { name, request, count } of LOADS) {
    context.progress(`${name}: the longest send to a quiet stream`);
    const runs: { ours: number; peer: undefined }[] = [];
    for (let run = 0; run < context.runs; run++) {
      await using node = await startChild(MEMBER, []);
      runs.push({ ours: (await node.request(request, count)) as number, peer: undefined });
    }
    results.push(resultOf({ name, unit: 'ms', peerName: '', isTime: true }, runs));
  }
  return results;
}
