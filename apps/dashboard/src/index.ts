/**
 * `@mosaik/dashboard`: shows a network live in a browser. An {@link Observer} collects the state of all nodes as a member of the network, and
 * {@link serveDashboard} serves it with the page on the loopback interface. The command line also uses the functions that inspect nodes.
 */
export { inspect, SURVEYED_MAX, type Surveyed, survey, surveyedOf } from './observe/inspect.ts';
export type { Percentiles } from './observe/latency.ts';
export { Observer, type ObserverOptions } from './observe/observer.ts';
export type { Patch, Table } from './observe/patch.ts';
export type { Problem } from './observe/problems.ts';
export type { JobRow, QueueReport, QueueState } from './observe/queue-state.ts';
export type {
  CallRow,
  EdgeRow,
  FunctionRow,
  GroupRow,
  HandlerRow,
  MemberRow,
  PeerRow,
  Snapshot,
  StreamRow,
} from './observe/snapshot.ts';
export type { LiveData, NetworkInfo, Source } from './observe/source.ts';
export {
  type Edge,
  type GroupView,
  type MemberView,
  type StreamView,
  type Topology,
  tagsOf,
  topologyOf,
} from './observe/topology.ts';
export { type DashboardOptions, type DashboardServer, serveDashboard } from './server/serve.ts';
