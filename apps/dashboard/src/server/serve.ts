import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { PeerId } from 'mosaik';
import { createScope, systemRuntime, toError } from 'mosaik/primitives';
import type { Source } from '../observe/source.ts';
import { refusalOf, SECURITY_HEADERS } from './access.ts';
import { DOCUMENT, pageScript } from './page.ts';

/** Reports after which a client is disconnected that does not read them, in bytes. It connects again and gets the current state. */
const UNREAD_MAX_BYTES = 64 * 1024 * 1024;

/** Interval of the events by which a page knows that this server still runs, in ms. */
const ALIVE_MS = 2_000;

export interface DashboardOptions {
  /** Port on the loopback interface. Default: any free port. */
  readonly port?: number | undefined;
}

export interface DashboardServer extends AsyncDisposable {
  /** Address of the dashboard. It contains a random token: anyone on this machine who has it can open the dashboard. */
  readonly url: string;
}

interface Call {
  readonly source: Source;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly query: URLSearchParams;
}

type Route = (call: Call) => void | Promise<void>;

const GET: Readonly<Record<string, Route>> = {
  '': ({ response }) => send(response, 'text/html; charset=utf-8', DOCUMENT),
  'page.js': async ({ response }) => send(response, 'text/javascript; charset=utf-8', await pageScript()),
  info: ({ response, source }) => send(response, 'application/json', JSON.stringify(source.info)),
  snapshots: (call) => sendEvents(call, (report) => call.source.watch(report)),
  data: (call) =>
    sendEvents(call, (report) =>
      call.source.watchData({ id: call.query.get('id') ?? '', name: nameIn(call) }, report),
    ),
  queue: (call) => sendEvents(call, (report) => call.source.watchQueue(nameIn(call), report)),
};

const POST: Readonly<Record<string, Route>> = {
  prefer: ({ response, source, query }) => {
    source.prefer((query.get('peers') ?? '').split(' ') as PeerId[]);
    send(response, 'application/json', 'null');
  },
  retry: async (call) => {
    const count = await call.source.retry(nameIn(call), call.query.get('job') ?? undefined);
    send(call.response, 'application/json', JSON.stringify(count));
  },
};

/**
 * Serves the dashboard on the loopback interface until disposed.
 *
 * @throws {Error} when the port is in use.
 */
export async function serveDashboard(
  source: Source,
  { port = 0 }: DashboardOptions = {},
): Promise<DashboardServer> {
  const token = randomBytes(24).toString('base64url');
  const server = createServer((request, response) => {
    answer({ source, request, response, token }).catch((thrown: unknown) => {
      if (!response.headersSent) refuse(response, 500, toError(thrown).message);
      else response.destroy();
    });
  });
  server.listen(port, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${portOf(server)}/${token}/`,
    async [Symbol.asyncDispose]() {
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}

async function answer({
  source,
  request,
  response,
  token,
}: Omit<Call, 'query'> & { readonly token: string }): Promise<void> {
  const { pathname, searchParams: query } = new URL(request.url ?? '/', 'http://localhost');
  const [, given = '', path = ''] = /^\/([^/]*)\/?(.*)$/.exec(pathname) ?? [];
  const refusal = refusalOf(request, { token, given });
  if (refusal !== undefined) return refuse(response, 403, refusal);
  const routes = request.method === 'POST' ? POST : GET;
  const route = Object.hasOwn(routes, path) ? routes[path] : undefined;
  if (route === undefined) return refuse(response, 404, 'There is no such page.');
  await route({ source, request, response, query });
}

function nameIn({ query }: Call): string {
  return query.get('name') ?? '';
}

function send(response: ServerResponse, type: string, body: string): void {
  response.writeHead(200, { ...SECURITY_HEADERS, 'content-type': type }).end(body);
}

function refuse(response: ServerResponse, status: number, text: string): void {
  response
    .writeHead(status, { ...SECURITY_HEADERS, 'content-type': 'text/plain; charset=utf-8' })
    .end(`${text}\n`);
}

/** Sends reports as server-sent events until the client disconnects. */
function sendEvents({ response }: Call, start: (report: (value: unknown) => void) => Disposable): void {
  response.writeHead(200, { ...SECURITY_HEADERS, 'content-type': 'text/event-stream' });
  response.flushHeaders();
  const watching = start((value) => {
    response.write(`data: ${JSON.stringify(value)}\n\n`);
    if (response.writableLength > UNREAD_MAX_BYTES) response.destroy();
  });
  const scope = createScope({ runtime: systemRuntime, name: 'events', onError: () => response.destroy() });
  scope.every(ALIVE_MS, () => void response.write('event: alive\ndata:\n\n'));
  scope.onClose(() => watching[Symbol.dispose]());
  response.on('close', () => void scope.close());
}

function portOf(server: Server): number {
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}
