/** A member of a group: `member.ts NAME BOOTSTRAP MEMBERS FILE`. Without a file, its log is in memory. */
import { performance } from 'node:perf_hooks';
import { type Consistency, createGroups, keyValue, memory } from '@mosaik/groups';
import { sqlite } from '@mosaik/groups/sqlite';
import { reportReady } from '../../child.ts';
import { atRate, oneByOne, pipelined } from '../../in-flight.ts';
import { startMosaikNode } from '../../mosaik-node.ts';
import { keyOf, VALUE } from './contender.ts';

const [name = '', bootstrap = '', count = '', file = ''] = process.argv.slice(2);
const members = Number(count);
const { address, transport, discovery } = await startMosaikNode({ bootstrap, name });
const groups = createGroups({ transport, discovery });
const group = await groups.join({
  key: 'bench',
  machine: keyValue<Uint8Array>(),
  storage: file === '' ? memory() : sqlite(file),
  consensus: { founders: members, maxVoters: Math.max(members, 5) },
});

const put = (index: number) => group.execute({ put: keyOf(index), value: VALUE });
const get = (index: number, consistency: Consistency) => group.query({ get: keyOf(index) }, consistency);

reportReady(address, {
  /** Returns whether this member leads, and the number of voters. */
  role: async () => ({ isLeader: group.stats.role === 'leader', voters: group.stats.voters.length }),
  pipelined(count, inFlight, valueBytes) {
    const value = Buffer.alloc(valueBytes, VALUE);
    return pipelined(count, inFlight, (index) => group.execute({ put: keyOf(index), value }));
  },
  /** Executes arrays of commands, one array after the other. Returns the time in seconds. */
  arrays: (count, length) =>
    pipelined(count, 1, () =>
      group.executeMany(Array.from({ length }, (_, index) => ({ put: keyOf(index), value: VALUE }))),
    ),
  oneAtATime: (count) => oneByOne(count, put),
  atRate: (perSecond, seconds) => atRate(perSecond, seconds, put),
  strongQueries: (count) => oneByOne(count, (index) => get(index, 'strong')),
  weakQueries: (count) => oneByOne(count, (index) => get(index, 'weak')),
  /** Writes a command. Resolves when it is acknowledged. */
  async write() {
    const startedAt = performance.now();
    await put(0);
    return performance.now() - startedAt;
  },
});
