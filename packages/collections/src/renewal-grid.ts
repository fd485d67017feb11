/**
 * Distance between the times of the grid, as a fraction of a lease. Four steps are a little shorter than the interval of renewals, so a timer that
 * fires early does not move the next renewal by a whole step.
 */
const GRID_SHARE = 0.08;

/** Returns the last time of a common grid up to `dueMs`, so that the renewals of many leases share packets. All values are in ms. */
export function onRenewalGrid(dueMs: number, leaseMs: number): number {
  return dueMs - (dueMs % Math.ceil(GRID_SHARE * leaseMs));
}
