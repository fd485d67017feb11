import { shortId } from '@mosaik/primitives';
import { encodeFor, versionOf } from '@mosaik/state-machine/applier';
import { CommandSession } from '../client/session.ts';
import type { CommandVersions, SessionOptions } from '../client/session-options.ts';
import { Reads } from '../driver/reads.ts';
import type { MemberContext } from './context.ts';
import { WAIT_BUDGET } from './options.ts';

/** Limit of the target delay of commands. A shorter one would reduce the batches of a slow disk, and a longer one would endanger leases. */
const MAX_DELAY_MS = 2_000;

interface SessionParts extends Pick<SessionOptions, 'offer' | 'hasAllOutcomes'> {
  readonly isCaughtUp: () => boolean;
}

/** Creates the command session of a member. */
export function createSession(member: MemberContext, { isCaughtUp, ...parts }: SessionParts): CommandSession {
  const histogram = member.options.metrics.histogram('mosaik.groups.commits', {
    unit: 's',
    description: 'Time from the call of a command to its result. One command at a time is measured',
  });
  const labels = { group: shortId(member.id) };
  const commits = histogram.with(labels);
  member.options.scope.onClose(() => histogram.remove(labels));
  return new CommandSession({
    runtime: member.runtime,
    ...parts,
    outcomeOf: (session, sequence) => member.works?.applier.outcomeOf(session, sequence),
    outcomeBytesOf: (session) => member.works?.applier.outcomeBytesOf(session) ?? 0,
    probeAfterMs: WAIT_BUDGET * member.settings.electionTimeoutMs,
    maxDelayMs: Math.max(MAX_DELAY_MS, 3 * member.settings.electionTimeoutMs),
    versions: versionOf(member.machine) === 1 ? undefined : commandVersions(member, isCaughtUp),
    onTimed: (durationMs) => commits.record(durationMs / 1000),
  });
}

function commandVersions(member: MemberContext, isCaughtUp: () => boolean): CommandVersions {
  const { machine } = member;
  return {
    get active() {
      return isCaughtUp() ? member.works?.applier.version : undefined;
    },
    encode: (bytes, version) => encodeFor(machine, version, bytes, member.settings.maxCommandBytes),
  };
}

/** Creates the queue of a member's strong reads. */
export function createReads(member: MemberContext): Reads {
  return new Reads({
    ask: (context) => {
      const { works, leader, isLeader } = member;
      if (isLeader && leader !== undefined) works?.placement.requested(leader);
      return works?.replica.requestRead(context).ok ?? false;
    },
    now: () => member.runtime.now(),
    budgetMs: WAIT_BUDGET * member.settings.electionTimeoutMs,
  });
}
