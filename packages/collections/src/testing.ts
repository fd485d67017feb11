/** `@mosaik/collections/testing`: internals for the tests of other packages in this workspace. It is not published. */
export { JobStore } from './state/jobs/job-store.ts';
export { jobRulesForTests } from './state/jobs/test-overrides.ts';
export { sliceRules } from './state/slice-rules.ts';
