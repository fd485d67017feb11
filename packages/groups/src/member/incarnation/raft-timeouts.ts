import type { RaftOptions } from '@mosaik/raft';
import { type ConsensusSettings, ticksOf } from '../../options.ts';
import { DISK_STALL_MS } from '../integrity/stalled-disk.ts';

type RaftTimeouts = Required<Pick<RaftOptions, 'heartbeatTicks' | 'electionTicks' | 'diskStallTicks'>>;

/** Converts the fixed timeouts of a group to those of the Raft core. */
export function raftTimeoutsOf(settings: ConsensusSettings): RaftTimeouts {
  const heartbeatTicks = ticksOf(settings, settings.heartbeatMs);
  return {
    heartbeatTicks,
    electionTicks: Math.max(heartbeatTicks + 1, ticksOf(settings, settings.electionTimeoutMs)),
    diskStallTicks: ticksOf(settings, DISK_STALL_MS),
  };
}
