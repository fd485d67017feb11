/** A member that has a map open: `member.ts NAME BOOTSTRAP MEMBERS FILE`. */
import { performance } from 'node:perf_hooks';
import { createCollections, map } from '@mosaik/collections';
import { createGroups } from '@mosaik/groups';
import { sqlite } from '@mosaik/groups/sqlite';
import { reportReady } from '../../child.ts';
import { atRate, pipelined } from '../../in-flight.ts';
import { startMosaikNode } from '../../mosaik-node.ts';
import { keyOf } from '../groups/contender.ts';
import { TEXT } from './text.ts';

const [name = '', bootstrap = '', members = '', file = ''] = process.argv.slice(2);
const { address, transport, discovery } = await startMosaikNode({ bootstrap, name });
const groups = createGroups({ transport, discovery });
const collections = createCollections({ transport, discovery, groups });
const values = await collections.open(map<string>('bench'), {
  storage: sqlite(file),
  consensus: { founders: Number(members) },
  waitForState: false,
});

reportReady(address, {
  /** Returns whether this member leads, and the number of voters. */
  async role() {
    const { role, voters } = values.stats.group;
    return { isLeader: role === 'leader', voters: voters.length };
  },
  pipelined(writes, inFlight, valueBytes) {
    const text = Buffer.alloc(valueBytes, TEXT).toString();
    return pipelined(writes, inFlight, (index) => values.set(keyOf(index), text));
  },
  atRate: (perSecond, seconds) => atRate(perSecond, seconds, (index) => values.set(keyOf(index), TEXT)),
  /** Reads the map `count` times. Returns the total time in seconds. */
  async reads(count) {
    const keys = Array.from({ length: count }, (_, index) => keyOf(index));
    const startedAt = performance.now();
    let length = 0;
    for (const key of keys) length += values.get(key)?.length ?? 0;
    const seconds = (performance.now() - startedAt) / 1000;
    if (length !== count * TEXT.length) throw new Error('the map lacks some values');
    return seconds;
  },
});
