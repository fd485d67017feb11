import { stat } from 'node:fs/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { deferredModule, loadDeferredModules } from '../src/index.ts';

it('a deferred module is imported again after a failure, and not after a success', async () => {
  const importModule = vi.fn().mockRejectedValueOnce(new Error('offline')).mockResolvedValue('exports');
  const deferred = deferredModule(importModule);
  await expect(deferred.load()).rejects.toThrow('offline');
  expect(deferred.loaded).toBeUndefined();
  expect([await deferred.load(), await deferred.load(), deferred.loaded]).toEqual([
    'exports',
    'exports',
    'exports',
  ]);
  expect(importModule).toHaveBeenCalledTimes(2);
});

it('a timer that became due while a module was imported runs before the module is used', async () => {
  const onTimer = vi.fn();
  const deferred = deferredModule(async () => {
    // After I/O, the callbacks of `setImmediate` run before the timers.
    await stat('.');
    setTimeout(onTimer, 1);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3);
    return 'exports';
  });
  await deferred.load();
  expect(onTimer).toHaveBeenCalled();
});

it('loadDeferredModules loads the modules that are not loaded yet, also with fake timers', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const deferred = deferredModule(async () => 'exports');
  await loadDeferredModules();
  expect(deferred.loaded).toBe('exports');
  expect(loadDeferredModules()).toBeUndefined();
});
