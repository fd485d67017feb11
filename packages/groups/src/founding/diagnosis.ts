import type { ClaimState } from '@mosaik/discovery';
import { type GroupId, type PeerId, shortId } from '@mosaik/primitives';
import type { WaitReason } from './bootstrap.ts';

/** What a member without a log lineage waits for. */
interface FoundingState {
  readonly group: GroupId;
  readonly for: WaitReason;
  readonly claim: ClaimState;
  readonly founders: number;
  /** The option `consensus.mayVote` of this member. */
  readonly mayVote: boolean;
  /** A majority of `maxVoters`. */
  readonly majority: number;
  /** Whether this member keeps its log in memory. */
  readonly isInMemory: boolean;
  /** Number of connected members without a lineage, including this one but not observers. */
  readonly present: number;
}

interface Diagnosis {
  readonly text: string;
  readonly remedy: string;
}

/** Describes what is missing before this member can found or join the group. */
export function diagnoseFounding(waiting: FoundingState): Diagnosis {
  return diagnoseClaim(waiting) ?? diagnoseMembers(waiting);
}

/** Describes what the arbiter's answer means for a member that could found the group. */
export function diagnoseClaim({
  claim,
  group,
  majority,
  isInMemory,
}: Pick<FoundingState, 'claim' | 'group' | 'majority' | 'isInMemory'>): Diagnosis | undefined {
  switch (claim.kind) {
    case 'held':
      return {
        text: `the group exists at ${names(claim.by)}, and there is no bond with it yet`,
        remedy: 'wait, or check the network between the two and the rules for members',
      };
    case 'away':
      if (claim.by.length === 0)
        return {
          text: 'the group existed on disk, and its members have restarted with empty logs',
          remedy: `check the storage and the path of the log, and that its disk is mounted; only if the data is permanently lost, ${forgetting(group)}`,
        };
      return {
        text: `the group exists at ${names(claim.by)}, which does not answer`,
        remedy: `start it again; only if its data is permanently lost, ${forgetting(group)}`,
      };
    case 'unconfirmed':
      if (isInMemory)
        return {
          text: 'the bootstrap node has no state file, so it cannot know whether the group exists at nodes that it does not reach',
          remedy: `if the group exists, check the connections to its members. If it is new, set stateFile: 'node.state' in Network.create at the bootstrap node, or start ${majority} members`,
        };
      return {
        text: 'the log is empty, and this node cannot know whether the group is new or its data was lost',
        remedy: `if this is the first start, start ${majority} members, or set consensus.founders to 1 if this process will always be the only member. With several members, the value 1 risks acknowledged data when a disk is lost. If the group existed before, start a member that still has its data; only if all data is lost, ${forgetting(group)}`,
      };
    case 'unreachable':
      return {
        text: `no answer from ${claim.address}, which decides who founds a group`,
        remedy: 'start the node at this address, or correct the bootstrap addresses',
      };
    case 'unrecorded':
      return {
        text: `${names(claim.by)} decides who founds a group, and cannot write its state file`,
        remedy: 'read the reason on its standard error, and start it in a writable folder with free space',
      };
    case 'undecided':
      return {
        text: 'no node decides who founds a group, because no node has a bootstrap address',
        remedy:
          'give all nodes the address of one of them, or set discovery.mayArbitrate at exactly one node',
      };
    case 'starting':
      if (claim.missing === 0) return { text: 'looking for nodes that know the group', remedy: 'wait' };
      return {
        text: `a majority of the bootstrap addresses must answer first: ${claim.missing} more`,
        remedy: 'start the nodes at these addresses',
      };
    default:
      return undefined;
  }
}

function diagnoseMembers({ for: reason, founders, mayVote, present }: FoundingState): Diagnosis {
  switch (reason) {
    case 'moreFounders':
      return {
        text: `no connected member has a log of the group, and founding it takes ${founders} members without one, ${present} present`,
        remedy:
          'if the group existed before, start the members that still have their logs, and delete no logs. If it is new, start more members that may vote. If they are running, check their connections',
      };
    case 'joinOnly':
      return {
        text: 'the group does not exist, and this member may not found it',
        remedy: 'start a member that may found it',
      };
    case 'observer':
      if (!mayVote)
        return {
          text: 'the group does not exist yet, and members that may not vote, such as browser tabs, cannot found it',
          remedy: 'open it in a process as well',
        };
      return {
        text: 'the group does not exist yet, and readers and observers cannot found it',
        remedy: 'start a writer that may lead',
      };
    case 'claim':
      return { text: 'asking the network whether the group exists', remedy: 'wait' };
  }
}

function forgetting(group: GroupId): string {
  return `run "mosaik group forget ${shortId(group)} --invite FILE" with the invite of the network`;
}

function names(peers: readonly PeerId[]): string {
  return peers.map(shortId).join(', ');
}
