import type * as Node from '../node/resolve-srv.ts';

export const resolveSrv: typeof Node.resolveSrv = () => {
  throw new Error('browsers cannot look up services in DNS');
};
