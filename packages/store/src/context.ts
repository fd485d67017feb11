import type { Discovery, PeerInfo } from '@mosaik/discovery';
import type { Log, PeerId } from '@mosaik/primitives';
import type { Streams } from '@mosaik/streams';
import type { LimitedAlert } from './alerts.ts';
import type { Reach } from './fetch/requests.ts';
import type { StoreMetrics } from './metrics.ts';
import type { RetainListeners } from './retain-listeners.ts';
import type { TailBudget } from './serve/tail.ts';

/** Dependencies shared by all parts of a node's store. */
export interface StoreContext {
  readonly reach: Reach;
  readonly discovery: Discovery;
  readonly streams: Streams;
  /** Reports the streams that this node retains, which its catalog does not. */
  readonly retains: RetainListeners;
  readonly tails: TailBudget;
  readonly metrics: StoreMetrics;
  readonly log: Log;
  readonly alert: LimitedAlert;
  /** Identifies the machine of a connected peer, see {@link machineOf}. */
  readonly machineOf: (peer: PeerInfo) => string;
  readonly onMisbehaviour: (peer: PeerId, error: Error) => void;
}
