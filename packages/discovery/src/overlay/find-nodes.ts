import { toError, type UniqueId, withTimeout } from '@mosaik/primitives';
import type { Address, Transport } from '@mosaik/transport';
import type { Finder } from '../finders/finder.ts';

/** Time for a finder, and then for the lookups of its hosts. */
const LOOKUP_TIMEOUT_MS = 10_000;

/** The nodes behind a host name or a finder. */
export interface FoundNodes {
  readonly nodes: readonly Address[];
  /** Whether all hosts could be looked up. Default true. */
  readonly isComplete?: boolean;
}

/**
 * Returns the nodes at the hosts that a finder returns, in its order.
 *
 * @throws when the finder fails, or no host can be looked up.
 */
export async function findNodes(
  finder: Finder,
  { transport, signal }: { readonly transport: Transport; readonly signal: AbortSignal },
): Promise<FoundNodes> {
  const { runtime, local } = transport;
  const limit = { what: finder.name, timeoutMs: LOOKUP_TIMEOUT_MS, signal };
  const hosts = await withTimeout(runtime, limit, (until) =>
    Array.fromAsync(finder.find(local.rendezvous[0] as UniqueId, { runtime, signal: until })),
  );
  let error: Error | undefined;
  const lookups = hosts.map(async (text) => {
    try {
      const host = transport.parseAddress(text);
      const nodes = await withTimeout(runtime, limit, async (until) =>
        transport.resolve(host, { signal: until }),
      );
      return nodes?.toSorted() ?? [host];
    } catch (thrown) {
      error ??= toError(thrown);
      return [];
    }
  });
  const nodes = (await Promise.all(lookups)).flat();
  if (nodes.length === 0) throw error ?? new Error('the name has no addresses');
  return { nodes, isComplete: error === undefined };
}
