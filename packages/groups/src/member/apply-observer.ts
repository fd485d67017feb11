import { createLog } from '@mosaik/primitives';
import { CommandMalformedError } from '@mosaik/state-machine';
import type { ApplyObserver } from '@mosaik/state-machine/applier';
import type { CommandSession } from '../client/session.ts';
import type { MemberContext } from './context.ts';
import { StateHashes } from './integrity/state-hashes.ts';
import type { GracefulLeave } from './leaving/graceful-leave.ts';

const log = createLog('groups:member');

const MALFORMED =
  '%s: a command in entry %d was skipped: %s. If the schema or codec of commands has changed, restore it and increase the version of the state machine instead';

interface ObserverParts {
  readonly hashes: StateHashes;
  readonly session: CommandSession;
  readonly leaving: () => GracefulLeave | undefined;
}

/** Creates the observer that receives the results of applied entries for a member. */
export function createApplyObserver(
  member: MemberContext,
  { hashes, session: own, leaving }: ObserverParts,
): ApplyObserver<unknown> {
  let hasAlerted = false;
  return {
    opened: (nonce, session) => {
      own.opened(nonce, session);
      leaving()?.opened(nonce, session);
    },
    wants: (session) => session === own.number,
    outcome: (session, sequence, outcome) => {
      if (session === own.number) own.outcome(sequence, outcome);
    },
    hashed: (index, hash) => hashes.own(index, hash),
    fault: (index, error) => {
      log.error('%s: entry %d: %s', member.label, index, error.message);
      // After a restart, no caller waits for this error, and the command may once have been applied.
      if (hasAlerted || !(error instanceof CommandMalformedError)) return;
      hasAlerted = true;
      log.alert(MALFORMED, member.label, index, error.message);
    },
  };
}

/** Compares the state of a member with the states of the other members, and reports differences. */
export function createStateHashes(member: MemberContext): StateHashes {
  return new StateHashes({
    every: member.settings.compareStateEvery,
    report: (index, hash) => {
      for (const { status } of member.peers.all())
        if (member.isOurs(status.member)) member.send(status.member, { kind: 'stateHash', index, hash });
    },
    diverged: (index, other) => {
      member.divergence ??= { index, member: other, noticedAtMs: member.runtime.now() };
      member.options.metrics.counter('mosaik.groups.divergences').add(1);
      const peer = member.peers.peerOf(other);
      log.error('%s: the state at %d differs from that of %s', member.label, index, peer);
      member.changed();
    },
  });
}
