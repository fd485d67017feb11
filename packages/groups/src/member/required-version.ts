import { MachineVersionError } from '@mosaik/state-machine';
import { oldestVersionOf, versionOf } from '@mosaik/state-machine/applier';
import type { MemberContext } from './context.ts';

/** Stops a member before it takes part in the group if the group applies a version that its program does not contain. */
export function requireVersion(member: MemberContext): void {
  const { machine, works, peers } = member;
  const newest = versionOf(machine);
  const isNew = works === undefined;
  // A reader is not trusted, and could otherwise stop all members.
  const ahead = peers
    .writers()
    .find(({ status }) => status.activeVersion > newest && (isNew || member.isOurs(status.member)));
  if (ahead === undefined) return;
  const versions = { version: ahead.status.activeVersion, oldest: oldestVersionOf(machine), newest };
  member.onFailed(new MachineVersionError(machine.signature, versions));
}

/** Whether a failed observer can join again with the version that the group applies, as tools do that accept any version. */
export function mayJoinAgain({ machine }: Pick<MemberContext, 'machine'>, error: Error): boolean {
  return (
    error instanceof MachineVersionError &&
    machine.leadership === 'observer' &&
    versionOf(machine) > error.version
  );
}
