import { UnsupportedRuntimeError } from '@mosaik/primitives';
import type * as Node from '../node/runtime-support.ts';

/** Iterator helpers are the newest feature that mosaik needs in all browsers. */
export const requireSupportedRuntime: typeof Node.requireSupportedRuntime = () => {
  if (!('take' in [].values()))
    throw new UnsupportedRuntimeError('mosaik needs a newer version of this browser');
};
