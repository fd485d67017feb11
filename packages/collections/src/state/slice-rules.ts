/** Rules for applying commands in slices. They do not affect the state. Tests replace them, so that small commands have slices, too. */
export const sliceRules = {
  /** Estimated number of changed entries from which a command is applied in slices. Each takes 2 to 30 µs. */
  minItems: 500,
  /** Number of these entries between two readings of the clock. */
  itemsPerSlice: 64,
};
