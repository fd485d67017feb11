import { type Collections, createCollections } from '@mosaik/collections';
import { createGroups, type Groups, type GroupsOptions } from '@mosaik/groups';
import { createQueues, type Queues } from '@mosaik/queues';
import { GROUP_METRICS } from './group-metrics.ts';
import { observeAll } from './observe.ts';

/** The parts of a node that replicate state. */
export interface ReplicationParts {
  readonly groups: Groups;
  readonly collections: Collections;
  readonly queues: Queues;
  /** The metrics of the groups. Dispose them after the groups have closed. */
  readonly gauges: Disposable;
}

export function createReplication(options: GroupsOptions): ReplicationParts {
  const { transport, discovery } = options;
  const groups = createGroups(options);
  const collections = createCollections({ transport, discovery, groups });
  const gauges = observeAll(transport.metrics, GROUP_METRICS, groups);
  return { groups, collections, queues: createQueues({ collections }), gauges };
}
