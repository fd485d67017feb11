import type { ClaimState, Discovery } from '@mosaik/discovery';
import {
  ClosedError,
  type GroupId,
  type PeerId,
  shortId,
  type WaitOptions,
  waitFor,
} from '@mosaik/primitives';
import { RecoveryError } from '../recovery.ts';

/** Options of {@link forgetGroup}. */
export interface ForgetOptions extends WaitOptions {
  /** Discovery of a node in the group's network. The node need not be a member. */
  readonly discovery: Pick<Discovery, 'claim'>;
  readonly group: GroupId;
}

/**
 * Declares that all members of a group have ended and that their data is lost, so that new members found the group again.
 *
 * The network cannot decide this itself: members that do not respond may still run on the other side of a partition, or have an intact disk.
 * If a majority of them returns, the older group replaces the new one, whose members report the discarded commands by `reverted()`.
 *
 * @returns the known peers that were members and did not respond. Stopped members can be missing, even if they still have their data.
 * @throws {RecoveryError} when a member of the group can be reached. Nothing has changed then.
 * @throws {ClosedError} when the node is closed first. The group may have been forgotten.
 * @throws {AbortedError} when `signal` is aborted before the node that decides who founds groups has answered.
 */
export function forgetGroup({ discovery, group, signal }: ForgetOptions): Promise<readonly PeerId[]> {
  return waitFor('forgetting a group', signal, (resolve, reject) => {
    let lost: readonly PeerId[] = [];
    const forget = (state: ClaimState): void => {
      switch (state.kind) {
        case 'away':
          lost = state.by;
          claim.seek(true);
          break;
        case 'free':
          claim.seek(true);
          break;
        case 'granted':
          // Returns the right at once. The next answer confirms it, and another member can then have it.
          answered = confirm;
          claim.giveUp();
          claim.seek(false);
          break;
        case 'held': {
          const members = state.by.map(shortId).join(', ');
          reject(new RecoveryError(`group ${shortId(group)}`, `it still has members, such as ${members}`));
          break;
        }
        default:
          break;
      }
    };
    const confirm = ({ kind }: ClaimState): void => {
      if (kind === 'free' || kind === 'held') resolve(lost);
    };
    let answered = forget;
    const claim = discovery.claim({
      key: group,
      isDurable: false,
      ignoresAway: true,
      onChange: () => answered(claim.state),
      onClose: () => reject(new ClosedError('the node was closed while it was forgetting a group')),
    });
    claim.seek(false);
    return () => claim[Symbol.dispose]();
  });
}
