import { getEventListeners } from 'node:events';
import { describe, expect, it } from 'vitest';
import { onAbort } from '../src/runtime/on-abort.ts';

describe('onAbort', () => {
  it('has one listener for all callbacks of a signal, and none when they are cancelled', () => {
    const { signal } = new AbortController();
    const cancels = [1, 2, 3].map(() => onAbort(signal, () => {}));
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    for (const index of [1, 1, 2, 0]) cancels[index]?.();
    expect(getEventListeners(signal, 'abort')).toHaveLength(0);
  });

  it('adds no property to a signal', () => {
    const { signal } = new AbortController();
    const keys = Reflect.ownKeys(signal);
    onAbort(signal, () => {});
    expect(Reflect.ownKeys(signal)).toEqual(keys);
  });

  it('calls the callbacks in order, without those that an earlier one has cancelled', () => {
    const aborting = new AbortController();
    const called: string[] = [];
    onAbort(aborting.signal, () => {
      called.push('first');
      cancel();
    });
    const cancel = onAbort(aborting.signal, () => called.push('cancelled'));
    onAbort(aborting.signal, () => called.push('last'));
    aborting.abort();
    expect(called).toEqual(['first', 'last']);
    expect(getEventListeners(aborting.signal, 'abort')).toHaveLength(0);
  });
});
