import type { Discovery } from '@mosaik/discovery';
import type { Log, PeerId, Scope, StoreId, TimeSlices, TurnBudget } from '@mosaik/primitives';
import type { StreamDefinition } from '@mosaik/streams';
import type { Reach } from '../fetch/requests.ts';
import type { ReplaySettings } from './settings.ts';

export interface ReplayNodeOptions<Out> {
  readonly definition: StreamDefinition<never, Out>;
  /** Id under which the replicas of the stream are advertised. */
  readonly store: StoreId;
  readonly settings: ReplaySettings;
  /** Time after which the replay is caught up without the logs of its cursor that no replica offers up to their positions. May be infinite. */
  readonly unofferedWaitMs: number;
  readonly scope: Scope;
  readonly discovery: Discovery;
  readonly reach: Reach;
  readonly log: Log;
  readonly budget: TimeSlices;
  /** Limits the replays of the node that close in one turn of the event loop. */
  readonly closes: TurnBudget;
  readonly includesSelf: () => boolean;
  readonly pendingCatalog: () => Promise<void> | undefined;
  readonly onMisbehaviour: (peer: PeerId, error: Error) => void;
  readonly onClosing: () => void;
}
