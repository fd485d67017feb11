import type * as Node from '../node/mdns.ts';

/** Its searches fail, so that `why()` reports the reason. Pages do not load the code of the protocol. */
export const createMdns: typeof Node.createMdns = () => ({
  name: 'mdns',
  find() {
    throw new Error('browsers cannot use multicast DNS');
  },
});
