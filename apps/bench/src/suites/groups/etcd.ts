import { performance } from 'node:perf_hooks';
import { Semaphore } from '@mosaik/primitives';
import { Etcd3, type IRangeResponse } from 'etcd3';
import { startChild } from '../../child.ts';
import { atRate, oneByOne, pipelined } from '../../in-flight.ts';
import { type EtcdCluster, type EtcdOptions, startEtcd } from '../../peers/etcd.ts';
import type { Program } from '../../peers/program.ts';
import { clientIn, type GroupClient, type GroupContender, keyOf, type Place, VALUE } from './contender.ts';

const value = Buffer.from(VALUE);
/** Interval between attempts to write after the leader was killed. It is the resolution of the failover time. */
const PROBE_EVERY_MS = 10;
const FAILOVER_PATIENCE_MS = 30_000;
/** Limit for the requests of the JavaScript client at a fixed rate. With all requests of an overloaded run in flight, it did not finish. */
const IN_FLIGHT_MAX = 1_024;

export interface EtcdContenderOptions extends EtcdOptions {
  /** Path of a program with the Go client. Default: the JavaScript client in this process. */
  readonly client?: string | undefined;
}

/**
 * Three etcd members with default options (heartbeat 100 ms, election timeout 1,000 ms, a sync before each acknowledgement). Each client is
 * connected to one member, like the commands of mosaik.
 */
export async function startEtcdContender(
  program: Program,
  { client, storage = 'disk' }: EtcdContenderOptions = {},
): Promise<GroupContender> {
  const cluster = await startEtcd(program, { storage });
  const open = client === undefined ? openClient : (endpoint: string) => startGoClient(client, endpoint);
  let clients = await connect(cluster, open);
  return {
    name: `etcd, ${client === undefined ? 'JavaScript' : 'Go'} client${storage === 'memory' ? ', files in memory' : ''}`,
    at: (place) => clients[place],
    async failover() {
      const leader = await cluster.leader();
      const elapsed = await killAndProbe(cluster, leader);
      await cluster.restart(leader);
      await close(clients);
      clients = await connect(cluster, open);
      return elapsed;
    },
    async [Symbol.asyncDispose]() {
      await close(clients);
      await cluster[Symbol.asyncDispose]();
    },
  };
}

type Client = GroupClient & AsyncDisposable;
type Clients = Readonly<Record<Place, Client>>;

async function connect(
  { endpoints, leader }: EtcdCluster,
  open: (endpoint: string) => Promise<Client>,
): Promise<Clients> {
  const leading = await leader();
  const to = (member: number): Promise<Client> => open(endpoints[member % endpoints.length] as string);
  return { leader: await to(leading), follower: await to(leading + 1) };
}

async function close({ leader, follower }: Clients): Promise<void> {
  await leader[Symbol.asyncDispose]();
  await follower[Symbol.asyncDispose]();
}

async function startGoClient(program: string, endpoint: string): Promise<Client> {
  const child = await startChild(program, [endpoint]);
  return { ...clientIn(child), [Symbol.asyncDispose]: () => child[Symbol.asyncDispose]() };
}

async function openClient(endpoint: string): Promise<Client> {
  const connection = new Etcd3({ hosts: [endpoint] });
  const put = (index: number): Promise<unknown> => connection.kv.put(putOf(index));
  const slots = new Semaphore(IN_FLIGHT_MAX);
  const putInTurn = (index: number) => slots.acquire(1).then((release) => put(index).finally(release));
  const get = (index: number, serializable: boolean): Promise<IRangeResponse> =>
    connection.kv.range({ key: Buffer.from(keyOf(index)), serializable });
  return {
    async pipelined(count, inFlight, valueBytes = value.length) {
      const sized = Buffer.alloc(valueBytes, value);
      return count / (await pipelined(count, inFlight, (index) => connection.kv.put(putOf(index, sized))));
    },
    oneAtATime: (count) => oneByOne(count, put),
    atRate: (perSecond, seconds) => atRate(perSecond, seconds, putInTurn),
    queries: (consistency, count) => oneByOne(count, (index) => get(index, consistency === 'weak')),
    [Symbol.asyncDispose]: async () => connection.close(),
  };
}

function putOf(index: number, written: Buffer = value): { key: Buffer; value: Buffer } {
  return { key: Buffer.from(keyOf(index)), value: written };
}

/** Writes repeatedly through both survivors, as a command that was forwarded to the killed leader is answered only much later. */
async function killAndProbe(cluster: EtcdCluster, leader: number): Promise<number> {
  const survivors = cluster.endpoints
    .filter((_, member) => member !== leader)
    .map((endpoint) => new Etcd3({ hosts: [endpoint] }));
  // The connections are opened before the failure, like those of a client that knows all endpoints.
  await Promise.all(survivors.map((survivor) => survivor.kv.range({ key: Buffer.from(keyOf(0)) })));
  const { promise: recovered, resolve, reject } = Promise.withResolvers<number>();
  const startedAt = performance.now();
  await cluster.kill(leader);
  const probe = (): void => {
    for (const survivor of survivors)
      survivor.kv.put(putOf(0)).then(
        () => resolve(performance.now() - startedAt),
        () => {},
      );
  };
  const probing = setInterval(probe, PROBE_EVERY_MS);
  const patience = setTimeout(
    () => reject(new Error('etcd did not recover from the loss of its leader')),
    FAILOVER_PATIENCE_MS,
  );
  try {
    return await recovered;
  } finally {
    clearInterval(probing);
    clearTimeout(patience);
    for (const survivor of survivors) survivor.close();
  }
}
