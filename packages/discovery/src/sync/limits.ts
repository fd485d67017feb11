/** Number of parts into which a differing range is divided. */
export const BRANCHING = 16;

/** A range with at most this number of items is listed instead of divided. */
export const LIST_ITEMS_MAX = 16;

/**
 * A session starts with a list instead of a fingerprint when this side has at most this number of items. A node that has only its own entry
 * has just joined, and the list saves it a round trip. More items are probably the same on the other side, which a fingerprint shows in
 * 37 bytes.
 */
export const OPENING_ITEMS_MAX = 1;

/**
 * Maximum number of turns of a session, of both sides together. The worst case is 11: one turn opens. Each side divides a range of n items
 * until 16 are left, which takes ⌈log16(n / 16)⌉ of its turns, or 3 for up to 65,536 items. One turn lists, one compares, one delivers and
 * one ends the session: 1 + 2 × 3 + 4 = 11. Two catalogs of 1,000 random ids take 6 turns.
 */
export const TURNS_MAX = 12;

/** Maximum number of ranges in one message. Further ranges are left for the next session. */
export const RANGES_MAX = 16_384;

/** Maximum number of listed items, of requested entries and of tombstones in one message. */
export const ITEMS_MAX = 20_000;

/** Maximum number of entries that one side sends in a session. */
export const ENTRIES_MAX = 20_000;

/** Maximum size of the entries in one message. Larger entries are not synced. */
export const CHUNK_BYTES_MAX: number = 128 * 1024;

/** Size up to which a sender combines entries in one message. It arrives within the step timeout at {@link SLOWEST_BYTES_PER_MS}. */
export const CHUNK_BYTES: number = 32 * 1024;

/** Speed of the slowest link for which the time limits allow: 10 kB/s. */
export const SLOWEST_BYTES_PER_MS = 10;

/** Maximum number of new entries from a sync that are gossiped. A larger number is spread by syncing with neighbours. */
export const NEWS_GOSSIPED_MAX = 8;

/** Maximum size of a message. It suffices for all limits above: 25 bytes per range, 49 per item or tombstone, 34 per requested peer. */
export const FRAME_BYTES_MAX: number = 4 * 1024 * 1024;

/** Time in which the other side has to send or accept one message. */
export const STEP_TIMEOUT_MS = 5_000;

/** Maximum duration of a session. It limits peers that send a little just before each timeout. */
export const SESSION_TIMEOUT_MS = 60_000;
