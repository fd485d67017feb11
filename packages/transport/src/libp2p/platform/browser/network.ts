import { isRelayed } from '../../relay/address.ts';
import { isWebSocket } from '../../websocket/address.ts';
import { webSocketTransport } from '../../websocket/transport.ts';
import type * as Node from '../node/network.ts';

export const defaultListen: typeof Node.defaultListen = () => [];
export const LOOPBACK: typeof Node.LOOPBACK = [];

export const canDial: typeof Node.canDial = (address) => isWebSocket(address) || isRelayed(address);

export const machineAddresses: typeof Node.machineAddresses = () => [];

export const forwardPort: typeof Node.forwardPort = () => undefined;

export const transportsOf: typeof Node.transportsOf = async ({ runtime }) => [
  ({ logger }) => webSocketTransport({ runtime, logger }),
];

export const tcpKeepaliveOf: typeof Node.tcpKeepaliveOf = () => undefined;

export const createRelay: typeof Node.createRelay = () => undefined;
