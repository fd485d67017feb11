/** `@mosaik/collections/testing`: internals for the tests of other packages in this workspace. It is not published. */

export { ChangeFeed } from './replica/changes/change-feed.ts';
export { JobStore } from './state/jobs/job-store.ts';
export { jobRulesForTests } from './state/jobs/test-overrides.ts';
export { sliceRules } from './state/slice-rules.ts';
