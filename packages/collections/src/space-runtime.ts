import type { Runtime } from '@mosaik/primitives';

/** The runtime of each open space. `processOnce` receives only a space, and its timers must use the clock of a simulated node. */
export const spaceRuntimes: WeakMap<object, Runtime> = new WeakMap();
