import {
  Queue,
  type Runtime,
  randomInt,
  sleep,
  type Timer,
  type UniqueId,
  type Watch,
} from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';
import type { Finder, FindOptions } from '../../finders/finder.ts';
import type { MulticastMessage, MulticastSocket, OpenSocket } from '../../finders/multicast.ts';

/** Nodes that start together wait up to this time, so that one query serves them all. */
const QUERY_DELAY_MS = 100;
/** Range of the random delay of an answer. A node does not answer when enough others have done so before. */
const MIN_ANSWER_DELAY_MS = 10;
const MAX_ANSWER_DELAY_MS = 250;
const ENOUGH_ANSWERS = 3;
/** Time for which a search waits for answers, and the maximum number of addresses that it keeps until they are read. */
const LISTEN_MS = 1_000;
const MAX_FOUND = 100;

export function createMdns(open: OpenSocket = openWithNode): Finder {
  return new Mdns(open);
}

async function openWithNode(onMessage: (message: MulticastMessage) => void): Promise<MulticastSocket> {
  // Imported on demand, because most nodes do not need it.
  const { openMulticastSocket } = await import('./multicast-socket.ts');
  return openMulticastSocket(onMessage);
}

type MulticastListener = (message: MulticastMessage) => void;

class Mdns implements Finder {
  readonly name = 'mdns';
  readonly #open: OpenSocket;
  readonly #listeners = new Set<MulticastListener>();
  /** The socket, which is open while there are listeners. */
  #socket: Promise<MulticastSocket> | undefined;

  constructor(open: OpenSocket) {
    this.#open = open;
  }

  async *find(rendezvous: UniqueId, { runtime, signal }: FindOptions): AsyncGenerator<Address> {
    const service = serviceOf(rendezvous);
    const found = new Queue<Address>({ maxItems: MAX_FOUND });
    let isAsked = false;
    using _ = this.#listen((message) => {
      if (message.service !== service || found.isClosed) return;
      if (message.kind === 'query') isAsked = true;
      else for (const address of message.addresses) found.tryPush(address);
    });
    const socket = await this.#connect();
    await sleep(runtime, randomInt(runtime, QUERY_DELAY_MS), { signal });
    if (!isAsked) socket.query(service);
    const timer = runtime.setTimer(LISTEN_MS, () => found.close());
    try {
      yield* found;
    } finally {
      timer.cancel();
    }
  }

  announce(
    rendezvous: UniqueId,
    addresses: Watch<readonly Address[]>,
    { runtime }: { readonly runtime: Runtime },
  ): Disposable {
    const service = serviceOf(rendezvous);
    const instance = randomInt(runtime, 2 ** 48).toString(36);
    // An answer arrives once for each interface of its machine.
    const answers = new Set<string>();
    let timer: Timer | undefined;
    const answer = (): void => {
      timer = undefined;
      // An error of the socket is reported by the next search, which opens it again.
      this.#connect().then(
        (socket) => socket.answer(service, instance, addresses.value),
        () => {},
      );
    };
    const listening = this.#listen((message) => {
      if (message.service !== service) return;
      if (message.kind === 'query' && timer === undefined) {
        answers.clear();
        const delayMs = MIN_ANSWER_DELAY_MS + randomInt(runtime, MAX_ANSWER_DELAY_MS - MIN_ANSWER_DELAY_MS);
        timer = runtime.setTimer(delayMs, answer);
      }
      if (
        message.kind === 'answer' &&
        timer !== undefined &&
        answers.add(senderOf(message.addresses)).size >= ENOUGH_ANSWERS
      ) {
        timer?.cancel();
        timer = undefined;
      }
    });
    this.#connect().catch(() => {});
    return {
      [Symbol.dispose]: () => {
        timer?.cancel();
        listening[Symbol.dispose]();
      },
    };
  }

  #listen(listener: MulticastListener): Disposable {
    this.#listeners.add(listener);
    return {
      [Symbol.dispose]: () => {
        this.#listeners.delete(listener);
        if (this.#listeners.size > 0) return;
        this.#socket?.then(
          (socket) => socket.close(),
          () => {},
        );
        this.#socket = undefined;
      },
    };
  }

  #connect(): Promise<MulticastSocket> {
    const onMessage: MulticastListener = (message) => {
      for (const listener of [...this.#listeners]) listener(message);
    };
    this.#socket ??= this.#open(onMessage).catch((error: Error) => {
      this.#socket = undefined;
      throw error;
    });
    return this.#socket;
  }
}

/** Returns the peer id at the end of the first address. The addresses differ by the interface. */
function senderOf([first = '']: readonly Address[]): string {
  return first.slice(first.lastIndexOf('/'));
}

function serviceOf(rendezvous: UniqueId): string {
  return `_mosaik-${rendezvous.slice(0, 16)}._udp.local`;
}
