import { systemRuntime } from './runtime/system.ts';
import { yieldNow } from './runtime/wait.ts';

/** A module that is imported when it is first needed. */
export interface DeferredModule<Exports> {
  /** The exports of the module, or undefined until it has been loaded. */
  readonly loaded: Exports | undefined;
  /** Imports the module. If this fails, the next call tries again. */
  load(): Promise<Exports>;
}

/** For each module that is not loaded yet, a function that loads it without any timer. A test may have replaced those. */
const notLoaded = new Set<() => Promise<unknown>>();

/** Declares a module that is imported on demand. Call it once, at the top level of a module, so that {@link loadDeferredModules} finds it. */
export function deferredModule<Exports>(importModule: () => Promise<Exports>): DeferredModule<Exports> {
  const deferred = {
    loaded: undefined as Exports | undefined,
    load: async (): Promise<Exports> => deferred.loaded ?? keep(await inNextTurn(await importModule())),
  };
  const loadAtOnce = async (): Promise<Exports> => keep(await importModule());
  const keep = (exports: Exports): Exports => {
    deferred.loaded = exports;
    notLoaded.delete(loadAtOnce);
    return exports;
  };
  notLoaded.add(loadAtOnce);
  return deferred;
}

/** Separates the loading of a module from its first use, because each blocks the event loop. A single yield can end before timers have run. */
async function inNextTurn<Exports>(exports: Exports): Promise<Exports> {
  await yieldNow(systemRuntime);
  await yieldNow(systemRuntime);
  return exports;
}

/** Loads all deferred modules. The simulator calls this before a run, which cannot wait for `import()`. Undefined if all are loaded. */
export function loadDeferredModules(): Promise<unknown> | undefined {
  return notLoaded.size === 0 ? undefined : Promise.all([...notLoaded].map((load) => load()));
}
