/** Rules for applying commands in slices. They do not affect the state. Tests replace them, so that small commands have slices, too. */
export const sliceRules = {
  /** Estimated number of changed entries from which a command is applied in slices. Each takes 2 to 30 µs. */
  minItems: 500,
  /** Number of listed entries above which a command is applied in slices. Programs can choose smaller batches if later writes must not wait long. */
  maxListed: 10_000,
  /** Number of entries between two readings of the clock. */
  itemsPerSlice: 64,
};
