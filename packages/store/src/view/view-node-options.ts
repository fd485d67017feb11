import type { Scope } from '@mosaik/primitives';
import type { StreamDefinition } from '@mosaik/streams';
import type { StoreContext } from '../context.ts';
import type { Replay, ReplayFrom } from '../replay/replay.ts';
import type { ViewSettings } from './settings.ts';
import type { ViewPeersOptions } from './view-peers.ts';

/** What a view needs from the store of its node. */
export interface ViewNodeOptions<State, Out> {
  readonly definition: StreamDefinition<never, Out>;
  readonly settings: ViewSettings<State, Out>;
  readonly scope: Scope;
  readonly context: StoreContext;
  readonly replay: (from: ReplayFrom, unofferedWaitMs: number) => Replay<Out>;
  readonly isRetainedHere: ViewPeersOptions['isRetainedHere'];
  readonly pendingCatalog: ViewPeersOptions['pendingCatalog'];
  readonly onClosing: () => void;
}
