import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CliNetwork, textOf } from '../support/cli.ts';
import {
  bundle,
  checkTypes,
  install,
  installedIn,
  OTHER_RUNTIMES,
  packAll,
  runNode,
} from '../support/packed.ts';
import { examples } from '../support/readme.ts';
import { Registry } from '../support/registry.ts';
import { until } from '../support/wait.ts';

const MIB = 1024 * 1024;

/** Uses what each entry exports, so a file or a type that is missing in a tarball fails. */
const USE = `
import * as primitives from 'mosaik/primitives';
import * as transport from 'mosaik/transport';
import * as libp2p from 'mosaik/transport/libp2p';
import * as discovery from 'mosaik/discovery';
import * as streams from 'mosaik/streams';
import * as groups from 'mosaik/groups';
import * as sqlite from 'mosaik/sqlite';
import * as collections from 'mosaik/collections';
import * as functions from 'mosaik/functions';
import * as queues from 'mosaik/queues';
import * as store from 'mosaik/store';
import * as mosaik from 'mosaik';

const entries = { primitives, transport, libp2p, discovery, streams, groups, sqlite, collections, functions, queues, store, mosaik };
for (const [name, exported] of Object.entries(entries))
  if (Object.keys(exported).length === 0) throw new Error(name + ' exports nothing');
const node: mosaik.Network = await mosaik.Network.create('packed', { listen: ['/ip4/127.0.0.1/tcp/0'] });
const group = await node.groups.join({ key: 'packed', machine: mosaik.Counter, storage: sqlite.sqlite('group.db') });
await node.store.retain(mosaik.stream<number>('packed'), { storage: sqlite.sqlite('store.db') });
const { result } = await group.execute({ add: 2 });
const sum: number = result;
console.log(sum);
await node.close();
`;

/** CommonJS has no top-level `await`. */
const USE_IN_COMMONJS = `
import { Network } from 'mosaik';
void Network.create('packed', { listen: ['/ip4/127.0.0.1/tcp/0'] })
  .then((node) => node.close())
  .then(() => console.log('closed'));
`;

/** Prints whether the code of groups is loaded, before and after the first collection is opened, and whether the HTTP client of Node is. */
const USE_ON_DEMAND = `
import { registerHooks } from 'node:module';
let isLoaded = false;
registerHooks({
  load(url, context, next) {
    isLoaded ||= /(groups|collections|raft).dist.index/.test(url);
    return next(url, context);
  },
});
const { map, Network } = await import('mosaik');
const node = await Network.create('packed', { listen: ['/ip4/127.0.0.1/tcp/0'] });
const scores = map('scores');
const before = isLoaded;
await node.collections.open(scores);
console.log(before, isLoaded, process.moduleLoadList.some((name) => name.includes('undici')));
await node.close();
`;

/** Uses what differs between runtimes: files, threads, sockets and signals. */
const SERVICE = `
import { Counter, Network, stream } from 'mosaik';
import { sqlite } from 'mosaik/sqlite';
const node = await Network.create('packed', { secretKey: 'ab'.repeat(32), handleSignals: true });
const consensus = { founders: 1, snapshotEvery: 50, retainEntries: 10 };
const group = await node.groups.join({ key: 'count', machine: Counter, storage: sqlite('group.db'), consensus });
for (let count = 0; count < 300; count++) await group.execute({ add: 1 });
const Numbers = stream('numbers');
await node.store.retain(Numbers, { storage: sqlite('store.db'), retention: { maxItems: 1000 } });
await node.streams.producer(Numbers).sendMany(Array.from({ length: 100 }, () => 1));

const late = await Network.create('packed', { bootstrap: node.local.addresses.value });
const refused = await late.store.retain(Numbers, { storage: sqlite('store.db'), mirror: true }).catch((error) => error);
const observer = await late.groups.join({ key: 'count', machine: { ...Counter, leadership: 'observer' } });
const sum = late.store.view(Numbers, { name: 'sum', version: 1, initial: () => 0, apply: (a, b) => a + b });
await sum.when().caughtUp();
console.log(refused.code, String((await observer.query(null, 'strong')).result), String(sum.state));
await late.close();

void node.streams.consumer(stream('silent')).receive();
process.on('exit', () => node.closed.aborted && console.log('closed'));
process.kill(process.pid, 'SIGTERM');
`;

const USE_TESTING = `
import { createWorld } from '@mosaik/testing';
console.log(typeof createWorld);
`;

const SIMULATE_SCHEDULE = `
import { createWorld } from '@mosaik/testing';
import { Network, queue } from 'mosaik';
const world = createWorld({ seed: 1, networkName: 'reports' });
const job = await world.run(async () => {
  await using node = await Network.create('reports', { transport: world.host('a').transport() });
  const reports = await node.queues.open(queue('reports'));
  await reports.schedule('report', '* * * * *', 'due', { timeZone: 'Europe/Berlin' });
  return await new Promise((resolve) => reports.work(resolve));
});
console.log(job.data);
`;

describe('the published packages', () => {
  let folder: string;
  let registry: Registry;
  let published: readonly string[];
  /** A project into which `mosaik` is installed. */
  let umbrella: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'mosaik-pack-'));
    const tarballs = join(folder, 'tarballs');
    await mkdir(tarballs);
    published = await packAll(tarballs);
    registry = await Registry.serve(tarballs);
    umbrella = await projectWith('mosaik');
  }, 300_000);

  afterAll(async () => {
    await registry[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  });

  /** An empty project with packages installed into it. */
  async function projectWith(...names: string[]): Promise<string> {
    const project = await mkdtemp(join(folder, 'project-'));
    await install(project, registry, names);
    return project;
  }

  it('are the libraries, the command line and the demo', () => {
    expect(published).toEqual([
      '@mosaik/cli',
      '@mosaik/collections',
      '@mosaik/dashboard',
      '@mosaik/demo',
      '@mosaik/discovery',
      '@mosaik/functions',
      '@mosaik/groups',
      '@mosaik/mainline',
      '@mosaik/primitives',
      '@mosaik/queues',
      '@mosaik/raft',
      '@mosaik/raft-log',
      '@mosaik/sqlite',
      '@mosaik/state-machine',
      '@mosaik/store',
      '@mosaik/streams',
      '@mosaik/testing',
      '@mosaik/tickets',
      '@mosaik/transport',
      '@mosaik/upnp',
      'mosaik',
    ]);
  });

  it('`npm install mosaik` brings at most 40 packages and 30 MiB, runs the first example, has types and can be bundled', {
    timeout: 300_000,
  }, async () => {
    const project = umbrella;
    const { packages, bytes, floating } = await installedIn(project);
    console.log(`mosaik: ${packages} packages, ${(bytes / MIB).toFixed(1)} MiB`);
    expect(floating).toEqual([]);
    expect(packages).toBeLessThanOrEqual(40);
    expect(bytes).toBeLessThanOrEqual(30 * MIB);

    const example = examples().find((one) => one.package === 'mosaik');
    await writeFile(join(project, 'example.ts'), example?.code ?? '');
    await writeFile(join(project, 'use.ts'), USE);
    expect(await runNode(project, ['example.ts'])).toBe(example?.prints);
    expect(await runNode(project, ['use.ts'])).toBe('2\n');
    await checkTypes(project, 'nodenext');
    await checkTypes(project, 'preserve');
    await writeFile(join(project, 'on-demand.mjs'), USE_ON_DEMAND);
    expect(await runNode(project, ['on-demand.mjs'])).toBe('false true false\n');

    const elsewhere = await mkdtemp(join(folder, 'bundled-'));
    await bundle(project, 'use.ts', join(elsewhere, 'program.mjs'));
    expect(await runNode(elsewhere, ['program.mjs'])).toBe('2\n');
    await writeFile(join(project, 'commonjs.ts'), USE_IN_COMMONJS);
    await bundle(project, 'commonjs.ts', join(elsewhere, 'program.cjs'));
    expect(await runNode(elsewhere, ['program.cjs'])).toBe('closed\n');
  });

  it.for(OTHER_RUNTIMES)(
    'store, prune and transfer data in $name, and find it after a restart',
    { timeout: 120_000 },
    async ({ name, isInstalled, runFile }, { skip }) => {
      skip(!isInstalled, `${name} is missing: run npm ci --prefix tools/pins/runtimes`);
      const project = await mkdtemp(join(umbrella, 'service-'));
      await writeFile(join(project, 'service.mjs'), SERVICE);
      expect(await runFile(project, 'service.mjs')).toBe('ERR_LOG_IN_USE 300 100\nclosed\n');
      expect(await runFile(project, 'service.mjs')).toBe('ERR_LOG_IN_USE 600 200\nclosed\n');
    },
  );

  it('`npm install @mosaik/testing` brings the simulator, also without vitest', {
    tags: 'slow',
    timeout: 300_000,
  }, async () => {
    const project = await projectWith('@mosaik/testing');
    await writeFile(join(project, 'use.ts'), USE_TESTING);
    expect(await runNode(project, ['use.ts'])).toBe('function\n');
    await checkTypes(project, 'nodenext');
  });

  it('run the schedule of a queue in the simulator', { tags: 'slow', timeout: 300_000 }, async () => {
    const project = await projectWith('mosaik', '@mosaik/testing');
    await writeFile(join(project, 'schedule.mjs'), SIMULATE_SCHEDULE);
    expect(await runNode(project, ['schedule.mjs'])).toBe('due\n');
  });

  it('`npm install @mosaik/cli` brings a command that starts a node, and the demo', {
    tags: 'slow',
    timeout: 300_000,
  }, async () => {
    const project = await projectWith('@mosaik/cli');
    expect((await installedIn(project)).floating).toEqual([]);
    await using network = new CliNetwork('packed', join(project, 'node_modules/.bin/mosaik'));
    expect(await textOf(network.start('--help'))).toContain('mosaik bootstrap');
    await network.bootstrap();
    expect(await textOf(network.start('peers', '--json'))).toContain('127.0.0.1');

    const demo = network.start('demo');
    let shown = '';
    demo.stdout.setEncoding('utf8').on('data', (text: string) => {
      shown += text;
    });
    // A trader has found its program, the packages and the orders. How the demo goes on depends on the speed of the machine.
    await until('a trader of the demo has joined', 120_000, () => /trader-\d has started/.test(shown));
    demo.signal('SIGINT');
    await demo.code;
    expect(shown).toContain('lost');
  });
});
