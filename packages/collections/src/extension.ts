/**
 * `@mosaik/collections/extension`: for packages that define a kind of collection. It can change with every release.
 */
export type * from './definition.ts';
export { define } from './definition.ts';
export type * from './migration.ts';
export { onRenewalGrid } from './renewal-grid.ts';
export type * from './replica/changes/change-feed.ts';
export type * from './replica/changes/change-subscription.ts';
export { sendInParts } from './replica/send-in-parts.ts';
export type * from './state/change.ts';
export type * from './state/command.ts';
export type * from './state/conversion.ts';
export type * from './state/group-state.ts';
export type * from './state/jobs/job.ts';
export { workerKey } from './state/jobs/job.ts';
export { JOB_STATES } from './state/jobs/job-states.ts';
export type { JobStore } from './state/jobs/job-store.ts';
export type * from './state/jobs/job-table.ts';
export type * from './state/jobs/operations.ts';
export type * from './state/lease.ts';
export type * from './state/leases.ts';
export type * from './state/machine.ts';
export type { StateEvent } from './state/machine.ts';
export type * from './state/page.ts';
export type * from './state/records.ts';
export type * from './state/sort-key.ts';
export type * from './state/store.ts';
export type * from './state/table.ts';
export type * from './state/timed-leases.ts';
export type * from './state/tree.ts';
export type * from './values.ts';
export { pauseBeforeDecoding, valuesOf } from './values.ts';
export type * from './version.ts';
export { closeWorkers, type Workers } from './workers.ts';
