import { Worker } from 'node:worker_threads';
import { WorkerClient } from '@mosaik/sqlite';
import { expect, it, vi } from 'vitest';

/** Returns each request. Before, it posts what `node --watch` posts for each module that a thread loads. */
const PROGRAM = `
  import { parentPort } from 'node:worker_threads';
  parentPort.postMessage({ 'watch:import': ['file:///program.js'] });
  parentPort.on('message', (requests) => parentPort.postMessage([...requests].map(({ id, work }) => ({ id, value: work }))));
`;

const program = new URL(`data:text/javascript,${encodeURIComponent(PROGRAM)}`);
const toError = ({ detail }: { readonly detail: string }) => new Error(detail);

it('ignores messages that other code posts from the thread of a database', async () => {
  const client = new WorkerClient<string, string>(program, 'test');
  expect(await client.send('request', { toError })).toBe('request');
  await client.end();
});

it('posts no enumerable properties, because Deno would visit each byte below them', async () => {
  using post = vi.spyOn(Worker.prototype, 'postMessage');
  const client = new WorkerClient<Uint8Array, Uint8Array>(program, 'test');
  expect(await client.send(Uint8Array.of(1, 2), { toError })).toEqual(Uint8Array.of(1, 2));
  expect(post.mock.calls.map(([message]) => Object.keys(message))).toEqual([[]]);
  await client.end();
});
