import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import type { Socket } from 'node:net';
import {
  checkedPredicate,
  createLog,
  InvalidArgumentError,
  requireKnownOptions,
  shortId,
  systemRuntime,
  TurnBudget,
  toError,
  yieldNow,
} from '@mosaik/primitives';
import { ListenError } from '@mosaik/transport';
import type { Network } from '../network.ts';
import { ProcessMetrics } from './process-metrics.ts';
import { problemsOf, problemsOfProgram } from './readiness.ts';
import { prometheusText } from './text.ts';

const log = createLog('metrics');

const DEFAULT_LISTEN = '127.0.0.1:9464';
/** Maximum number of connections, so that the node always has sockets left for its peers. */
const CONNECTIONS_MAX = 256;
/** Maximum number of requests of one connection that wait for their page. Node has no limit, so a client could fill the memory or block the event loop. */
const WAITING_MAX = 16;
/** Time for sending a request, in ms. Node's default of a minute would let a few slow clients use all connections. */
const REQUEST_TIMEOUT_MS = 5_000;
const TIMEOUTS = {
  headersTimeout: REQUEST_TIMEOUT_MS,
  requestTimeout: REQUEST_TIMEOUT_MS,
  connectionsCheckingInterval: 1_000,
};

/** Names of this machine for itself. */
const LOOPBACK_HOST = /^(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/;

/** Options of {@link servePrometheus}. */
export interface PrometheusOptions {
  /**
   * Address to listen on, as `host:port`. Port 0 chooses a free one. The metrics contain names of streams and functions, so serve them only in
   * networks that you trust. Default `127.0.0.1:9464`.
   */
  readonly listen?: string | undefined;
  /**
   * Additional condition for `/readyz`. The node only knows the groups and collections that it has begun to open, so return false until your program has
   * opened all of them. Default: always true.
   */
  readonly readyIf?: (() => boolean) | undefined;
}

/** Serves metrics until it is closed. It does not keep the process running. */
export interface PrometheusServer extends AsyncDisposable {
  /** Address of the server, such as `http://127.0.0.1:9464`. */
  readonly url: string;
  close(): Promise<void>;
}

/**
 * Serves three pages over HTTP: `/metrics` for Prometheus, `/healthz` while the process responds, and `/readyz`, which answers with status 503 and
 * the problems until the node is ready for work.
 *
 * @throws {InvalidArgumentError} when `listen` is not `host:port`.
 * @throws {ListenError} when the address cannot be used.
 */
export async function servePrometheus(
  node: Network,
  options: PrometheusOptions = {},
): Promise<PrometheusServer> {
  requireKnownOptions(options, { listen: true, readyIf: true });
  const { listen = DEFAULT_LISTEN } = options;
  const readyIf = checkedPredicate<void>('readyIf', options.readyIf);
  const { host, port } = parseListen(listen);
  const processMetrics = new ProcessMetrics();
  const pages: Pages = {
    '/metrics': sharedPage(() => metricsPage(node, processMetrics)),
    '/healthz': () => ({ status: 200, text: 'ok\n' }),
    '/readyz': sharedPage(async () => {
      const problems = [...(await problemsOf(node)), ...problemsOfProgram(readyIf)];
      return problems.length === 0
        ? { status: 200, text: 'ready\n' }
        : { status: 503, text: `${problems.join('\n')}\n` };
    }),
  };
  const server = createServer(TIMEOUTS, listenerOf(pages));
  server.maxConnections = CONNECTIONS_MAX;
  // Prometheus keeps its connection open between scrapes.
  server.on('connection', (socket) => socket.unref());
  try {
    server.listen(port, host);
    await once(server, 'listening');
  } catch (thrown) {
    processMetrics[Symbol.dispose]();
    throw new ListenError(listen, toError(thrown).message, { cause: thrown });
  }
  server.unref();
  const close = async (): Promise<void> => {
    processMetrics[Symbol.dispose]();
    if (!server.listening) return;
    const closed = once(server, 'close');
    server.close();
    server.closeAllConnections();
    await closed;
  };
  return { url: urlOf(server), close, [Symbol.asyncDispose]: close };
}

type Pages = Readonly<Record<string, () => MetricsPage | Promise<MetricsPage>>>;

function listenerOf(pages: Pages): RequestListener {
  const waiting = new WeakMap<Socket, { count: number }>();
  return async (request, response) => {
    const { socket } = request;
    const own = waiting.get(socket) ?? { count: 0 };
    waiting.set(socket, own);
    if (++own.count > WAITING_MAX) socket.destroy();
    if (socket.destroyed) return;
    response.once('close', () => own.count--);
    const { status, text } = await pageFor(request, pages);
    response.writeHead(status, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }).end(text);
  };
}

function pageFor(request: IncomingMessage, pages: Pages): MetricsPage | Promise<MetricsPage> {
  if (isRebound(request)) return { status: 403, text: 'Use the loopback address of this server.\n' };
  const [path = ''] = request.url?.split('?') ?? [];
  const page = Object.hasOwn(pages, path) ? pages[path] : undefined;
  return page?.() ?? { status: 404, text: `${Object.keys(pages).join('\n')}\n` };
}

/** Whether a website has sent the request to this machine under a host name of its own (DNS rebinding), which would let it read the answer. */
function isRebound({ headers, socket }: IncomingMessage): boolean {
  const isLoopback = /^(::ffff:)?127\.|^::1$/.test(socket.localAddress ?? '');
  return isLoopback && !LOOPBACK_HOST.test(headers.host ?? 'localhost');
}

interface MetricsPage {
  readonly status: number;
  readonly text: string | Buffer;
}

/** Creates one page at a time. Requests that arrive meanwhile share the next one, so that none gets values from before it was sent. */
function sharedPage(create: () => Promise<MetricsPage>): () => Promise<MetricsPage> {
  let last: Promise<unknown> = Promise.resolve();
  let next: Promise<MetricsPage> | undefined;
  const createNext = async (): Promise<MetricsPage> => {
    await last;
    await yieldNow(systemRuntime);
    next = undefined;
    return await create().catch(failedPage);
  };
  return () => {
    next ??= createNext();
    last = next;
    return next;
  };
}

/** The error comes from the program and may contain its data, so the client does not receive it. */
function failedPage(thrown: unknown): MetricsPage {
  log.error('a metric cannot be read: %s', toError(thrown).message);
  return { status: 500, text: 'A metric cannot be read. node.metrics.list() throws the cause.\n' };
}

/** Pauses between metrics, because those of a thousand groups or streams take over 100 ms. */
async function metricsPage(node: Network, processMetrics: ProcessMetrics): Promise<MetricsPage> {
  const labels = { network: node.name, peer: shortId(node.local.peerId) };
  const budget = new TurnBudget(systemRuntime);
  const parts: Buffer[] = [];
  let startMs = systemRuntime.now();
  for (const metric of node.metrics.values()) {
    parts.push(Buffer.from(prometheusText(metric, labels)));
    await budget.spendMs(systemRuntime.now() - startMs);
    startMs = systemRuntime.now();
  }
  for (const metric of processMetrics.read()) parts.push(Buffer.from(prometheusText(metric, {})));
  return { status: 200, text: Buffer.concat(parts) };
}

function parseListen(text: string): { readonly host: string; readonly port: number } {
  const [, host = '', port = ''] = /^\[?([^\]]+?)\]?:(\d{1,5})$/.exec(text) ?? [];
  if (host === '' || Number(port) > 65_535)
    throw new InvalidArgumentError('listen', 'must be host:port, such as 127.0.0.1:9464', text);
  return { host, port: Number(port) };
}

function urlOf(server: Server): string {
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  const host = address.family === 'IPv6' ? `[${address.address}]` : address.address;
  return `http://${host}:${address.port}`;
}
