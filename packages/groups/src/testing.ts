/** `@mosaik/groups/testing`: internals for the tests of other packages in this workspace. It is not published. */
import type { Runtime } from '@mosaik/primitives';
import { createGroupsWith, type Groups } from './groups.ts';
import type { GroupsOptions } from './options.ts';

/** Lets simulated time pass in each pause of paced work, so that messages and timers can interrupt it. */
export function delayPacedWork(runtime: Runtime): void {
  const yieldTo = runtime.yieldTo.bind(runtime);
  runtime.yieldTo = (callback, options) =>
    options?.isPaced === true ? void runtime.setTimer(1, callback) : yieldTo(callback);
}

/** Like `createGroups`, but the members pause for a millisecond wherever they may pause within a log entry. */
export function createPausingGroups(options: GroupsOptions): Groups {
  delayPacedWork(options.transport.runtime);
  return createGroupsWith({ ...options, rules: { sliceMs: 0 } });
}
