import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';

const SOURCES = fileURLToPath(new URL('../download-service/src/', import.meta.url));

const children: ChildProcess[] = [];
const folder = mkdtempSync(join(tmpdir(), 'downloads-'));

afterAll(async () => {
  await Promise.all(children.filter((child) => child.kill('SIGKILL')).map((child) => once(child, 'exit')));
  rmSync(folder, { recursive: true });
});

/** Starts a program of the example. Returns the lines that it prints. */
function start(program: string, ...args: string[]): AsyncIterator<string> {
  const child = spawn(process.execPath, [join(SOURCES, program), ...args], { cwd: folder });
  child.stderr.pipe(process.stderr);
  children.push(child);
  return createInterface({ input: child.stdout })[Symbol.asyncIterator]();
}

async function lastWordOf(lines: AsyncIterator<string>): Promise<string> {
  const { value } = await lines.next();
  return String(value).split(' ').at(-1)!;
}

/** Serves a file, and withholds its second half until `release` is called. */
async function serveFile(parts: readonly [string, string]) {
  let isReleased = false;
  const responses: ServerResponse[] = [];
  const server = createServer((_, response) => {
    response.write(parts[0]);
    if (isReleased) response.end(parts[1]);
    else responses.push(response);
  });
  const release = (): void => {
    isReleased = true;
    for (const response of responses.splice(0)) response.end(parts[1]);
  };
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/file`, release };
}

interface Event {
  readonly type: string;
  readonly data: {
    readonly attempt: number;
    readonly progress?: { readonly worker: number };
    readonly result?: unknown;
  };
}

async function* eventsOf(url: string): AsyncGenerator<Event> {
  const { body } = await fetch(url);
  let text = '';
  for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
    const events = (text + chunk).split('\n\n');
    text = events.pop()!;
    for (const event of events) {
      const [, type, data] = /^event: (.*)\ndata: (.*)$/.exec(event)!;
      yield { type: type!, data: JSON.parse(data!) };
    }
  }
}

it('the download service completes a job although its worker is killed in the middle', {
  tags: 'slow',
}, async () => {
  const api = start('api.ts', 'data-1', '0', '127.0.0.1:0');
  const address = await lastWordOf(api);
  start('worker.ts', 'data-2', address);
  start('worker.ts', 'data-3', address);
  const url = `${await lastWordOf(api)}/downloads`;
  const add = (body: unknown) =>
    fetch(url, { method: 'POST', body: JSON.stringify(body), headers: { 'Idempotency-Key': 'cat' } });

  expect((await add({ url: 'no URL' })).status).toBe(400);
  const { url: file, release } = await serveFile(['first half, ', 'second half']);
  expect((await add({ url: file })).status).toBe(202);
  expect((await add({ url: file })).status).toBe(200);

  let killed: number | undefined;
  let last: Event | undefined;
  for await (const event of eventsOf(`${url}/cat/events`)) {
    last = event;
    const worker = event.data.progress?.worker;
    if (killed !== undefined || worker === undefined) continue;
    killed = worker;
    process.kill(killed, 'SIGKILL');
    release();
  }
  const sha256 = createHash('sha256').update('first half, second half').digest('hex');
  expect(last).toMatchObject({ type: 'completed', data: { result: { bytes: 23, sha256 } } });
  expect(last?.data.attempt).toBeGreaterThan(1);
  expect(last?.data.progress?.worker).not.toBe(killed);
});

it('the download service has at most 150 lines', () => {
  const lines = globSync(`${SOURCES}*.ts`).flatMap((file) =>
    readFileSync(file, 'utf8').trimEnd().split('\n'),
  );
  expect(lines.length).toBeLessThanOrEqual(150);
});
