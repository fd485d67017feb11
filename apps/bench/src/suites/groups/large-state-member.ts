/** A member of a group with a large state: `large-state-member.ts NAME BOOTSTRAP KIND FILE`. Without a file, its log is in memory. */
import { createCollections, map } from '@mosaik/collections';
import { createGroups, keyValue, machine, memory } from '@mosaik/groups';
import { sqlite } from '@mosaik/groups/sqlite';
import { reportReady } from '../../child.ts';
import { atRate } from '../../in-flight.ts';
import { startMosaikNode } from '../../mosaik-node.ts';
import { percentile } from '../../result.ts';
import type { StateKind } from './large-state.ts';

const VALUE = 'x'.repeat(1_024);
const BATCH = 100;
const LOAD_SECONDS = 3_600;
const POLL_MS = 5;
/** Distance between keys that are written one after the other under load. A prime number, so that the writes spread over the state. */
const STEP = 7_919;

const [name = '', bootstrap = '', kind = '', file = ''] = process.argv.slice(2);
const { address, transport, discovery } = await startMosaikNode({ bootstrap, name });
const groups = createGroups({ transport, discovery });
const options = { storage: file === '' ? memory() : sqlite(file), consensus: { founders: 1 } };
const joining = { ...options, key: 'large state', waitUntilCaughtUp: true };

/** A state machine as a user would write it, with default snapshots. */
const plainMap = machine({
  signature: 'bench.plain-map',
  initial: () => new Map<string, string>(),
  apply: (state, { put, value }: { readonly put: string; readonly value: string }) =>
    void state.set(put, value),
});

type Write = (key: string) => Promise<unknown>;

const joins: Readonly<Record<StateKind, () => Promise<Write>>> = {
  async keyValue() {
    const group = await groups.join({ ...joining, machine: keyValue<string>() });
    return (put) => group.execute({ put, value: VALUE });
  },
  async machine() {
    const group = await groups.join({ ...joining, machine: plainMap });
    return (put) => group.execute({ put, value: VALUE });
  },
  async map() {
    const collections = createCollections({ transport, discovery, groups });
    const large = await collections.open(map<string>('large', { maxBytes: 2 ** 31 }), options);
    return (key) => large.set(key, VALUE);
  },
};

let write: Write = () => Promise.reject(new Error('this member has not joined'));
let ending = new AbortController();
let latencies: Promise<number[]> | undefined;

reportReady(address, {
  async meet(others = 0) {
    while (discovery.catalog.size < others) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  },
  /** Joins the group. Resolves when this member has its state. */
  async join() {
    write = await joins[kind as StateKind]();
  },
  /** Writes values of 1 KiB to a number of keys, one key after the other. */
  async fill(keys = 0, writes = 0) {
    for (let first = 0; first < writes; first += BATCH) {
      await Promise.all(Array.from({ length: BATCH }, (_, index) => write(`key ${(first + index) % keys}`)));
      // Yields to the event loop, as a group with one member in memory executes commands without doing so.
      await new Promise((resolve) => setImmediate(resolve));
    }
  },
  /** Starts writing to a number of keys at a fixed rate. */
  async startLoad(keys = 0, perSecond = 0) {
    ending = new AbortController();
    latencies = atRate(
      perSecond,
      LOAD_SECONDS,
      (index) => write(`key ${(index * STEP) % keys}`),
      ending.signal,
    );
  },
  /** Stops writing. Returns the p99 latency in ms. */
  async endLoad() {
    ending.abort();
    return percentile(await latencies, 0.99);
  },
});
