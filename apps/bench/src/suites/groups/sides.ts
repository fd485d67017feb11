import { hasMemoryFolder } from '../../peers/folder.ts';
import { type Result, type ResultName, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { pairsWith } from '../../turns.ts';
import type { GroupContender } from './contender.ts';
import { startEtcdContender } from './etcd.ts';
import { type MosaikOptions, startMosaikContender } from './mosaik.ts';

/** Suffixes of the results for the JavaScript client and the Go client of etcd. */
const SUFFIXES = ['', '-etcd-go'] as const;

/** mosaik, and etcd with its JavaScript client and its Go client. */
export type GroupSides = readonly (GroupContender | undefined)[];

/** Returns the names of a result for both clients of etcd. */
export function sideNames(name: string): string[] {
  return SUFFIXES.map((suffix) => name + suffix);
}

/** Computes a result for each client of etcd, from rounds with the figures of all sides. */
export function sideResults(
  about: Omit<ResultName, 'peerName'>,
  sides: GroupSides,
  rounds: readonly (readonly (number | undefined)[])[],
): Result[] {
  return SUFFIXES.map((suffix, index) =>
    resultOf(
      { ...about, name: about.name + suffix, peerName: sides[index + 1]?.name ?? 'etcd' },
      pairsWith(rounds, index),
    ),
  );
}

/**
 * Starts the sides that the results with these names need. For results in memory, the files of etcd are on a file system in memory, as etcd
 * always uses files.
 */
export async function startSides(
  { peers: { etcd }, wants }: SuiteContext,
  { names, ...options }: MosaikOptions & { readonly names: readonly string[] },
  stack: AsyncDisposableStack,
): Promise<GroupSides> {
  const where = options.storage === 'memory' ? 'memory' : 'disk';
  const ours = stack.use(await startMosaikContender(options));
  if (etcd === undefined || (where === 'memory' && !hasMemoryFolder)) return [ours];
  const wanted = names.filter((name) => wants(name));
  const isForGo = (name: string): boolean => name.endsWith(SUFFIXES[1]);
  const { client } = etcd;
  const sides: (GroupContender | undefined)[] = [ours];
  sides.push(
    wanted.every(isForGo) ? undefined : stack.use(await startEtcdContender(etcd, { storage: where })),
  );
  if (client !== undefined && wanted.some(isForGo))
    sides.push(stack.use(await startEtcdContender(etcd, { storage: where, client })));
  return sides;
}
