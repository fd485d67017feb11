/** Codes with which links of the store are closed, in addition to those of the transport. */
export const StoreCode = {
  /** A request or an answer cannot be decoded, or is out of order. */
  Malformed: 40400,
  /** `acceptIf` or the ticket rules reject this peer. */
  NotAllowed: 40403,
  /** This node does not retain the stream, or does not have the log, view or snapshot. */
  NotFound: 40404,
  /** The peer sent no request in time. */
  Timeout: 40408,
  /** The block before the offset differs from the one that the reader has received. */
  OtherData: 40409,
  /** This node has another log of that producer. */
  OtherLog: 40410,
  /** The offset lies beyond the end of the log. */
  Ahead: 40416,
  /** The peer has too many links or open requests. */
  TooMany: 40429,
  /** The log cannot be read. */
  Unreadable: 40500,
} as const;

/** One of the codes in {@link StoreCode}. */
export type StoreCode = (typeof StoreCode)[keyof typeof StoreCode];
