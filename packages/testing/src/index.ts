/**
 * `@mosaik/testing`: a deterministic simulator. A {@link World} contains hosts, a network between them, and virtual time. Tests run in it
 * as ordinary async functions and can inject faults. The same seed always gives the same run.
 *
 * `@mosaik/testing/linearizability` contains a linearizability checker, and `@mosaik/testing/seeds` functions that run a simulation with many
 * seeds.
 */

export type { ClockOptions } from './clock/host-clock.ts';
export { countPerTurn, workPerTurn } from './count-per-turn.ts';
export {
  createDisk,
  type Damage,
  type Disk,
  type DiskCopy,
  DiskError,
  type DiskMount,
  type DiskOptions,
} from './disk/disk.ts';
export type { DiskImage } from './disk/image.ts';
export type { Fault, Faults, LatePackets, LostConnections } from './faults/faults.ts';
export type { Slowness } from './faults/kinds.ts';
export type { Rule, Stage } from './faults/rule.ts';
export type { PacketDelay, Path, PathEnd, PathOptions, SimulatedNetworkOptions } from './network/path.ts';
export type { SimTransportOptions } from './transport/options.ts';
export type { RunOptions } from './world/driver.ts';
export { DeadlockError, LeakError, LimitExceededError, SimulationError } from './world/errors.ts';
export type { Crash, CrashMode, Host, HostOptions } from './world/host.ts';
export type { TraceView } from './world/trace.ts';
export type { UntilOptions } from './world/waits.ts';
export {
  createWorld,
  type HostError,
  type World,
  type WorldOptions,
  type WorldStats,
} from './world/world.ts';
