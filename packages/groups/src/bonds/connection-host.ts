import type { GroupId, PeerId, Scope } from '@mosaik/primitives';
import type { BondAdmission, BondedGroup, BondRefusal } from './bond.ts';
import type { BondSettings } from './options.ts';

/** Maximum size of {@link ConnectionHost.left}. */
export const LEFT_MAX = 16_384;

/** The services that a connection uses from its node. */
export interface ConnectionHost<Connection> {
  readonly scope: Scope;
  readonly settings: BondSettings;
  readonly self: PeerId;
  readonly instance: Uint8Array;
  /**
   * The groups that this node has left last. Peers join them until their catalogs show the change, which does not count as misbehaviour. Otherwise
   * the connection would close while other groups need it.
   */
  readonly left: ReadonlyMap<GroupId, true>;
  group(id: GroupId): BondedGroup | undefined;
  channelOf(group: BondedGroup): number;
  admission(group: BondedGroup, connection: Connection): BondAdmission;
  /** Called when the other side has sent its hello. */
  onGreeted(connection: Connection): void;
  /** Called when either side refuses a bond in this group. */
  onRefused(connection: Connection, group: GroupId, refusal: BondRefusal): void;
  onEnded(connection: Connection): void;
  /** This node's signed catalog entry, and a number that changes when members need it again. */
  readonly entries: { readonly own: Uint8Array; readonly revision: number };
  /** Called when the peer has sent its signed catalog entry. The peer has proven that it shares a group with this node. */
  onEntry(connection: Connection, signed: Uint8Array): void;
  /** Counts a refusal by this node. */
  count(code: number): void;
}
