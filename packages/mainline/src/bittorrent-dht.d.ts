declare module 'bittorrent-dht' {
  import type { Socket } from 'node:dgram';
  import type { EventEmitter } from 'node:events';

  /** A node of the DHT. */
  export default class DHT extends EventEmitter<{
    peer: [peer: { readonly host: string; readonly port: number }, topic: Buffer];
    /** A peer has announced itself to this node. */
    announce: [peer: { readonly host: string; readonly port: number }, topic: Buffer];
    error: [Error];
    warning: [Error];
    listening: [];
    /** The first search for other nodes has ended. */
    ready: [];
    /** A node has asked this one for the peers of a topic. */
    get_peers: [topic: Buffer];
  }> {
    constructor(options?: {
      readonly bootstrap?: false | readonly string[] | undefined;
      readonly socket?: Socket;
      readonly maxPeers?: number;
    });
    /** The known nodes of the DHT. */
    readonly nodes: { closest(id: Buffer, count?: number): unknown[] };
    /** Private part of the library. */
    readonly _rpc: {
      /** Runs a search of any kind. It asks no further nodes after `onAnswer` has returned false. */
      _closest(
        target: Buffer,
        query: unknown,
        isBackground: boolean,
        onAnswer: ((answer: unknown, node: unknown) => boolean | undefined) | null,
        onEnd: unknown,
      ): void;
    };
    listen(port: number | undefined, callback?: () => void): void;
    address(): { readonly port: number };
    /** Searches for peers with a topic, 40 hexadecimal characters. Emits each as `peer`. Returns a function that stops the search. */
    lookup(topic: string, callback: (error: Error | null) => void): () => void;
    announce(topic: string, port: number, callback: (error: Error | null) => void): void;
    /** Contains the known nodes of the DHT. */
    toJSON(): { readonly nodes: readonly { readonly host: string; readonly port: number }[] };
    destroy(callback?: () => void): void;
  }
}
