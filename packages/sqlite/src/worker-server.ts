/**
 * The worker's side of the connection. SQLite runs in a worker because it is synchronous, and an fsync would block the
 * main thread for milliseconds.
 */
import { MessagePort, parentPort, receiveMessageOnPort } from 'node:worker_threads';
import { invariant } from '@mosaik/primitives';

/** An operation and the number for its reply. */
export interface WorkerRequest<W> {
  readonly id: number;
  readonly work: W;
}

/**
 * The requests of one turn of the event loop. Deno searches each message to a worker for ports, and visits every byte of its arrays, which
 * limits a thread to 12 MB/s. It does not search a `Set`.
 */
export type RequestMessage<W> = ReadonlySet<WorkerRequest<W>>;

/** The result of an operation. */
export type Reply<V, F extends object> =
  | { readonly id: number; readonly value: V; readonly failure?: undefined }
  | { readonly id: number; readonly failure: F };

/** Maximum number of requests in one batch, which limits how long later requests wait. */
const REQUESTS_MAX = 4_096;

/**
 * Handles the requests that are sent to this thread. `answer` receives all requests that arrived while the disk was
 * busy, in order.
 */
export function serve<W>(answer: (requests: readonly WorkerRequest<W>[]) => void): void {
  invariant(parentPort !== null, 'this module must run in a worker');
  const port = parentPort;
  // In Deno, the port of a worker cannot be polled. There, each batch contains one message.
  const canPoll = port instanceof MessagePort;
  port.on('message', (first: RequestMessage<W>) => {
    const requests = [...first];
    while (canPoll && requests.length < REQUESTS_MAX) {
      const next = receiveMessageOnPort(port) as { message: RequestMessage<W> } | undefined;
      if (next === undefined) break;
      requests.push(...next.message);
    }
    answer(requests);
  });
}

/** Sends results to the main thread, and transfers the given buffers. */
export function sendReplies(replies: readonly Reply<unknown, object>[], transfer: ArrayBuffer[] = []): void {
  if (replies.length > 0) parentPort?.postMessage(replies, transfer);
}
