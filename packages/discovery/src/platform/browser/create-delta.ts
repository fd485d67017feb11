import type * as Node from '../node/create-delta.ts';

/** A tab has few offers, so it announces its whole entry. That saves code in each page. */
export const createDelta: typeof Node.createDelta = () => undefined;
