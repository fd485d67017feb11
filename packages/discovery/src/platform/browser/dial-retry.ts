import type * as Node from '../node/dial-retry.ts';

/** The types of browsers are not part of the compilation. Workers have no document. */
const page = globalThis as unknown as EventTarget & {
  readonly document?: EventTarget & { readonly visibilityState: string };
};

/** Tabs found no groups, so no bootstrap node depends on them. They dial again at once when they are online or visible again. */
export const dialRetry: typeof Node.dialRetry = {
  maxDelayMs: 30_000,
  watchReturn(onReturn) {
    const { document } = page;
    const onVisibility = (): void => {
      if (document?.visibilityState === 'visible') onReturn();
    };
    page.addEventListener('online', onReturn);
    document?.addEventListener('visibilitychange', onVisibility);
    return () => {
      page.removeEventListener('online', onReturn);
      document?.removeEventListener('visibilitychange', onVisibility);
    };
  },
};
