export { mdns } from '../../mdns.ts';
