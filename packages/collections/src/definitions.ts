/**
 * `@mosaik/collections/definitions`: the functions of `@mosaik/collections` that define collections, without the code that replicates them.
 * `mosaik` imports them from here, and loads the rest when a node opens its first collection. It can change with every release.
 */
export { ValueRefusedError } from './errors.ts';
export { cell } from './kinds/cell.ts';
export { leader } from './kinds/leader.ts';
export { list } from './kinds/list.ts';
export { lock } from './kinds/lock.ts';
export { map } from './kinds/map.ts';
export { once } from './kinds/once.ts';
export { priorityQueue } from './kinds/priority-queue.ts';
export { set } from './kinds/set.ts';
export { space } from './space.ts';
export { spaceRuntimes } from './space-runtime.ts';
