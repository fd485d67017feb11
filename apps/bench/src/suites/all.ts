import type { Suite } from '../suite.ts';
import { collectionsSuite } from './collections/suite.ts';
import { dashboardSuite } from './dashboard/suite.ts';
import { discoverySuite } from './discovery/suite.ts';
import { distanceSuite } from './distance/suite.ts';
import { functionsSuite } from './functions/suite.ts';
import { groupsSuite } from './groups/suite.ts';
import { inOrderSuite } from './in-order/suite.ts';
import { linkSuite } from './link/suite.ts';
import { nodeSuite } from './node/suite.ts';
import { pausesSuite } from './pauses/suite.ts';
import { queuesSuite } from './queues/suite.ts';
import { saturationSuite } from './saturation/suite.ts';
import { storeSuite } from './store/suite.ts';
import { streamsSuite } from './streams/suite.ts';
import { tracingSuite } from './tracing/suite.ts';

/**
 * All suites in the order in which they run. Simulations come first: the simulator fails if other code in the process reads the clock,
 * which libp2p may do for a moment after it was stopped.
 */
export const suites: readonly Suite[] = [
  discoverySuite,
  dashboardSuite,
  linkSuite,
  streamsSuite,
  functionsSuite,
  groupsSuite,
  collectionsSuite,
  queuesSuite,
  storeSuite,
  pausesSuite,
  inOrderSuite,
  saturationSuite,
  distanceSuite,
  nodeSuite,
  tracingSuite,
];
