export { resolveSrv } from 'node:dns/promises';
