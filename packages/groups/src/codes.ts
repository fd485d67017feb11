/** Codes with which a node refuses a bond or closes its links, in addition to those of the transport. */
export const GroupCode = {
  /** The peer sent something that is not a bond message, or a message that is not allowed in the current state. */
  Malformed: 30400,
  /** The group's `acceptIf` or its ticket rules do not accept the peer. */
  NotAllowed: 30403,
  /** This node is not, or no longer, a member of the group. */
  GroupNotFound: 30404,
  /** The proof of the group key is invalid: it was made for another key, group, connection or role. */
  WrongProof: 30405,
  /** The handshake took too long. */
  Timeout: 30408,
  /** The two nodes already have a bond over another link. */
  AlreadyBonded: 30409,
  /** The node has reached its limit of bonds or handshakes, or the peer has made too many refused attempts. */
  TooMany: 30429,
} as const;
