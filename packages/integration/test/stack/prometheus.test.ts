import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { Counter, fn, memory, Network, stream } from 'mosaik';
import { servePrometheus } from 'mosaik/prometheus';
import { expect, it } from 'vitest';
import { inFolder } from '../support/folder.ts';
import { startPlain } from '../support/plain-program.ts';
import { until } from '../support/wait.ts';

const MONITORING = fileURLToPath(new URL('../../../../docs/monitoring/', import.meta.url));
const CONFIGURATION = join(MONITORING, 'prometheus.yml');
const DEADLINE_MS = 30_000;
const PACKAGE = fileURLToPath(new URL('../../../mosaik/package.json', import.meta.url));
const hasPrometheus = spawnSync('promtool', ['--version']).status === 0;
const listen = ['127.0.0.1:0'];

async function get(url: string): Promise<{ readonly status: number; readonly text: string }> {
  const response = await fetch(url);
  return { status: response.status, text: await response.text() };
}

it('serves metrics of all parts, and whether the node is ready', async () => {
  await using node = await Network.create('watched', { listen });
  await using server = await servePrometheus(node, { listen: '127.0.0.1:0' });
  expect(await get(`${server.url}/readyz`)).toEqual({ status: 200, text: 'ready\n' });
  for (const readyIf of [() => false, () => JSON.parse('{'), (async () => true) as never]) {
    await using starting = await servePrometheus(node, { listen: '127.0.0.1:0', readyIf });
    expect(await get(`${starting.url}/readyz`)).toEqual({
      status: 503,
      text: expect.stringContaining('readyIf'),
    });
  }

  const greetings = stream<string>('a "quoted"\\name');
  const consumer = node.streams.consumer(greetings);
  await node.streams.producer(greetings).send('hello');
  await consumer.receive();
  const group = await node.groups.join({ key: 'a secret', machine: Counter });
  await group.execute({ add: 1 });
  await using _handler = node.functions.handler(fn<string, string>('echo'), (text) => text);

  const { text } = await get(`${server.url}/metrics`);
  const labels = `network="watched",peer="${node.local.peerId.slice(0, 10)}"`;
  expect(text).toContain('# TYPE mosaik_streams_received_datums_total counter\n');
  expect(text).toContain(
    `mosaik_streams_received_datums_total{${labels},stream="a \\"quoted\\"\\\\name"} 1\n`,
  );
  expect(text).toContain(`mosaik_groups_leader{${labels},group="${group.id.slice(0, 10)}"} 1\n`);
  const { version } = JSON.parse(readFileSync(PACKAGE, 'utf8'));
  expect(text).toContain(`mosaik_build_info{${labels},version="${version}"} 1\n`);
  expect(text).toContain(`mosaik_functions_calls{${labels},function="echo",state="running"} 0\n`);
  expect(text).toMatch(/^mosaik_node_uptime_seconds\{.*\} [\d.]+$/m);
  expect(text).toMatch(/^process_cpu_seconds_total [\d.]+$/m);
  for (const line of text.trimEnd().split('\n'))
    expect(line).toMatch(/^(# (TYPE|HELP) |[a-z0-9_]+(\{([a-z_]+="([^"\\\n]|\\.)*",?)+\})? -?[\d.e+-]+$)/);

  const waiting = await node.groups.join({
    key: 'another secret',
    machine: Counter,
    consensus: { founders: 3 },
  });
  const notReady = await get(`${server.url}/readyz`);
  expect(notReady.status).toBe(503);
  expect(notReady.text).toContain(`group ${waiting.id.slice(0, 10)}: `);
  expect((await get(`${server.url}/healthz`)).status).toBe(200);
  expect((await get(`${server.url}/other`)).status).toBe(404);
});

it('other events run while a page with slow metrics is created', async () => {
  await using node = await Network.create('watched', { listen });
  await using server = await servePrometheus(node, { listen: '127.0.0.1:0' });
  let turns = 0;
  node.metrics.observe('slow', {}, () => {
    setImmediate(() => turns++);
    for (const endMs = performance.now() + 6; performance.now() < endMs;);
    return [];
  });
  node.metrics.observe('turns', {}, () => [{ value: turns }]);
  expect((await get(`${server.url}/metrics`)).text).toMatch(/^turns\{.*\} 1$/m);
});

it.each(['/metrics', '/healthz', '/other'])(
  'a client that sends many requests for %s without waiting is disconnected',
  async (path) => {
    await using node = await Network.create('watched', { listen });
    await using server = await servePrometheus(node, { listen: '127.0.0.1:0' });
    const socket = connect(Number(new URL(server.url).port), '127.0.0.1');
    socket.on('error', () => {}).resume();
    socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`.repeat(100));
    await new Promise((resolve) => socket.on('close', resolve));
    expect(socket.bytesRead).toBeLessThan(1_000);
    expect((await get(`${server.url}/metrics`)).status).toBe(200);
  },
);

it('a metric that throws fails the page with status 500, and later pages work', async () => {
  await using node = await Network.create('watched', { listen });
  await using server = await servePrometheus(node, { listen: '127.0.0.1:0' });
  const broken = node.metrics.observe('broken', {}, () => {
    throw new Error('a password');
  });
  expect(await get(`${server.url}/metrics`)).toEqual({
    status: 500,
    text: expect.not.stringContaining('password'),
  });
  broken[Symbol.dispose]();
  expect((await get(`${server.url}/metrics`)).status).toBe(200);
});

it('a closed group leaves no series, and has them again when it is joined again', async () => {
  await using node = await Network.create('watched', { listen });
  await using server = await servePrometheus(node, { listen: '127.0.0.1:0' });
  for (const add of [1, 2]) {
    const group = await node.groups.join({ key: 'a secret', machine: Counter });
    await group.execute({ add });
    const label = `group="${group.id.slice(0, 10)}"`;
    expect((await get(`${server.url}/metrics`)).text).toContain(`${label},le="+Inf"} 1\n`);
    await group.close();
    expect((await get(`${server.url}/metrics`)).text).not.toContain(label);
  }
});

it('a node is not ready from the moment when it begins to close', async () => {
  const node = await Network.create('watched', { listen });
  await using server = await servePrometheus(node, { listen: '127.0.0.1:0' });
  expect(node.closed.aborted).toBe(false);
  const closing = node.close();
  expect(node.closed.reason).toMatchObject({ name: 'ClosedError' });
  expect(await get(`${server.url}/readyz`)).toEqual({ status: 503, text: 'the node is closing\n' });
  await closing;
});

/** The metric of each number in `stats`. */
const METRICS = {
  discovery: {
    known: 'discovery.peers',
    connected: 'discovery.peers',
    health: 'discovery.health',
    clockAheadMs: 'discovery.clock.ahead',
  },
  producer: {
    datums: 'streams.produced.datums',
    bytes: 'streams.produced.bytes',
    droppedTooSlow: 'streams.too_slow',
    refused: 'streams.refused',
    undelivered: 'streams.undelivered',
  },
  consumer: {
    datums: 'streams.received.datums',
    unread: 'streams.waiting',
    bytes: 'streams.received.bytes',
    gaps: 'streams.gaps',
    invalid: 'streams.invalid',
  },
  group: {
    epoch: 'groups.epoch',
    term: 'groups.term',
    bonds: 'groups.bonds',
    pendingCommands: 'groups.pending',
    pendingReads: 'groups.pending',
    leaderChanges: 'groups.elections',
    snapshotsTaken: 'groups.snapshots',
    snapshotsFetched: 'groups.snapshots',
    snapshotChunksServed: 'groups.chunks.served',
    entriesFetched: 'groups.entries.fetched',
  },
  log: {
    term: 'groups.term',
    lastIndex: 'groups.last',
    committed: 'groups.committed',
    applied: 'groups.applied',
    snapshot: 'groups.snapshot',
  },
  handler: {
    running: 'functions.calls',
    queued: 'functions.calls',
    ended: 'functions.handled',
    failed: 'functions.errors',
    refused: 'functions.refused',
  },
  store: { retained: 'store.open', replays: 'store.open', views: 'store.open', readers: 'store.open' },
  retained: {
    datums: 'store.retained.datums',
    bytes: 'store.retained.bytes',
    gaps: 'store.retained.gaps',
  },
  replay: {
    datums: 'replays.datums',
    bytes: 'replays.bytes',
    gaps: 'replays.gaps',
    invalid: 'replays.invalid',
    waitingBytes: 'replays.queued',
    misbehaved: 'store.misbehaved',
    lag: 'replays.lag',
  },
  view: {
    applied: 'views.applied',
    snapshots: 'views.snapshots',
    gaps: 'views.gaps',
    invalid: 'views.invalid',
    divergences: 'views.divergences',
    missing: 'views.missing',
    restored: 'views.restored',
    lag: 'views.lag',
  },
} satisfies Record<string, Record<string, string>>;

/** Metrics whose values have labels for codes, and therefore none before they first count something. */
const BY_CODE = new Set(['streams.refused', 'functions.refused']);

it('has a metric for each number in the statistics', async () => {
  await using node = await Network.create('watched', { listen });
  const events = stream<string>('events');
  await using retained = await node.store.retain(events, { storage: memory() });
  await using consumer = node.streams.consumer(events);
  await using producer = node.streams.producer(events);
  await consumer.when().online();
  for (const event of ['first', 'second', 'third']) await producer.send(event);
  await consumer.receive();
  await using replay = node.store.replay(events, { from: 'start' });
  for await (const _ of replay) break;
  await using group = await node.groups.join({ key: 'a secret', machine: Counter });
  await group.execute({ add: 1 });
  const echo = fn<string, string>('echo');
  await using handler = node.functions.handler(echo, (text) => text);
  await node.functions.caller(echo)('hello');

  const check = (part: keyof typeof METRICS, stats: object): void => {
    const names: Readonly<Record<string, string>> = METRICS[part];
    const metrics = node.metrics.snapshot();
    const numbers = Object.entries(stats).filter(([, value]) => typeof value === 'number');
    expect(numbers.map(([field]) => field).sort(), part).toEqual(Object.keys(names).sort());
    for (const [field, value] of numbers) {
      const name = names[field] ?? '';
      if (BY_CODE.has(name)) continue;
      const values = metrics[`mosaik.${name}`]?.map((point) => point.value);
      expect(values, `${part}.${field}`).toContain(value);
    }
  };
  check('discovery', node.discovery.stats);
  check('producer', producer.stats);
  check('consumer', consumer.stats);
  check('group', group.stats);
  check('log', group.stats.log);
  check('handler', handler.stats);
  check('store', node.store.stats);
  check('retained', retained.stats);
  check('replay', replay.stats);
  expect(replay.stats.lag).toBe(2);
  expect(node.metrics.snapshot()['mosaik.groups.commits']).toMatchObject([{ value: 1 }]);
  await using view = node.store.view(events, {
    name: 'count',
    version: '1',
    initial: () => 0,
    apply: (count) => count + 1,
  });
  await view.when().reaches(3);
  check('view', view.stats);
});

it('does not answer websites that point their host name to this machine', async () => {
  await using node = await Network.create('watched', { listen });
  await using server = await servePrometheus(node, { listen: '127.0.0.1:0' });
  const statusFor = async (host: string): Promise<number | undefined> => {
    const [response] = await once(request(`${server.url}/metrics`, { headers: { host } }).end(), 'response');
    response.resume();
    return response.statusCode;
  };
  const { host } = new URL(server.url);
  expect(await Promise.all([host, 'localhost:9464', 'example.org'].map(statusFor))).toEqual([200, 200, 403]);
});

it('an open connection of a scraper does not keep the process running', async () => {
  await using program = startPlain('scraped', []);
  await until('the address is printed', 30_000, () => program.stdout.includes('\n'));
  const url = new URL(program.stdout.trim());
  const socket = connect(Number(url.port), url.hostname).on('error', () => {});
  const scrape = (): boolean => socket.write('GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n');
  scrape();
  await once(socket.on('data', scrape), 'data');
  program.signal('SIGUSR2');
  expect(await program.ended).toBe(0);
});

it('refuses an address that is malformed or in use', async () => {
  await using node = await Network.create('watched', { listen });
  await using first = await servePrometheus(node, { listen: '127.0.0.1:0' });
  await expect(servePrometheus(node, { listen: '9464' })).rejects.toThrow('must be host:port');
  const inUse = servePrometheus(node, { listen: first.url.replace('http://', '') });
  await expect(inUse).rejects.toMatchObject({ code: 'ERR_LISTEN' });
});

it.skipIf(!hasPrometheus)(
  'Prometheus accepts the metrics, the configuration and the alert rules',
  async () => {
    await using node = await Network.create('watched', { listen });
    await using server = await servePrometheus(node, { listen: '127.0.0.1:0' });
    const { text } = await get(`${server.url}/metrics`);
    execFileSync('promtool', ['check', 'metrics'], { input: text });
    // Includes the alert rules.
    execFileSync('promtool', ['check', 'config', CONFIGURATION]);
  },
);

/** Starts Prometheus, which reads the metrics of a node ten times a second. Returns its address. */
async function startPrometheus(folder: string, target: string, stack: AsyncDisposableStack): Promise<string> {
  const configuration = join(folder, 'prometheus.yml');
  writeFileSync(
    configuration,
    `global: { scrape_interval: 100ms, scrape_timeout: 100ms, evaluation_interval: 100ms }
rule_files: ["${join(MONITORING, 'alerts.yml')}"]
scrape_configs: [{ job_name: mosaik, static_configs: [{ targets: ["${target}"] }] }]`,
  );
  const server = spawn(
    'prometheus',
    [
      `--config.file=${configuration}`,
      `--storage.tsdb.path=${join(folder, 'data')}`,
      '--web.listen-address=127.0.0.1:0',
    ],
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  const exited = once(server, 'exit');
  stack.defer(async () => {
    server.kill();
    await exited;
  });
  let url = '';
  for await (const line of createInterface(server.stderr)) {
    url ||= /"Listening on" address=(\S+)/.exec(line)?.[1] ?? '';
    if (line.includes('Server is ready')) break;
  }
  server.stderr.resume();
  return `http://${url}`;
}

it('Prometheus has data for all queries of the Grafana dashboard, and can evaluate the alert rules', async ({
  skip,
}) => {
  skip(!hasPrometheus, 'needs the program prometheus, of the Debian package with this name');
  await inFolder(async (folder) => {
    await using stack = new AsyncDisposableStack();
    const node = stack.use(await Network.create('watched', { listen }));
    // Traffic needs a second node.
    stack.use(await Network.create('watched', { listen, bootstrap: node.local.addresses.value }));
    const { url: target } = stack.use(await servePrometheus(node, { listen: '127.0.0.1:0' }));
    const events = stream<string>('events');
    stack.use(await node.store.retain(events, { storage: memory() }));
    const consumer = stack.use(node.streams.consumer(events));
    const producer = stack.use(node.streams.producer(events));
    await consumer.when().online();
    await producer.send('hello');
    await consumer.receive();
    stack.use(node.store.replay(events, { from: 'start' }));
    const group = stack.use(await node.groups.join({ key: 'a secret', machine: Counter }));
    const work = fn<string, string>('work');
    const onError = () => {};
    stack.use(
      node.functions.handler(
        work,
        (text) => {
          if (text === 'fail') throw new Error('as requested');
          return text;
        },
        { onError },
      ),
    );
    const call = node.functions.caller(work);
    await expect(call('fail')).rejects.toMatchObject({ code: 'ERR_CALL_FAILED' });

    const prometheus = await startPrometheus(folder, target.replace('http://', ''), stack);
    const { panels } = JSON.parse(readFileSync(join(MONITORING, 'grafana.json'), 'utf8')) as {
      readonly panels: readonly { readonly targets: readonly { readonly expr: string }[] }[];
    };
    const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
    expect(queries.length).toBeGreaterThan(10);
    for (const query of queries) {
      const expression = query.replaceAll('$network', 'watched').replaceAll('$__rate_interval', '1m');
      await until(`data for ${expression}`, DEADLINE_MS, async () => {
        // Percentiles need values that have changed between two readings.
        await Promise.all([group.execute({ add: 1 }), call('hello')]);
        const parameters = new URLSearchParams({ query: expression });
        const { data } = JSON.parse((await get(`${prometheus}/api/v1/query?${parameters}`)).text);
        return data.result.length > 0 && data.result.every(({ value }: Sample) => value[1] !== 'NaN');
      });
    }
    await until('all alert rules are evaluated', DEADLINE_MS, async () => {
      const { data } = JSON.parse((await get(`${prometheus}/api/v1/rules`)).text);
      const rules: readonly { readonly health: string }[] = data.groups[0].rules;
      expect(rules.map(({ health }) => health)).not.toContain('err');
      return rules.every(({ health }) => health === 'ok');
    });
  });
});

/** A value of a time series, with its time. */
interface Sample {
  readonly value: readonly [number, string];
}
