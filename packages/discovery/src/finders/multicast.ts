import type { Address } from '@mosaik/transport';

/** A received message of multicast DNS. */
export type MulticastMessage =
  | { readonly kind: 'query'; readonly service: string }
  | { readonly kind: 'answer'; readonly service: string; readonly addresses: readonly Address[] };

/** Sends messages of multicast DNS to all hosts of the local network, including this one. */
export interface MulticastSocket {
  query(service: string): void;
  answer(service: string, instance: string, addresses: readonly Address[]): void;
  close(): void;
}

export type OpenSocket = (onMessage: (message: MulticastMessage) => void) => Promise<MulticastSocket>;
