import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sqlite } from '@mosaik/groups/sqlite';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type LocalNode, startLocalNode, type Texts } from '../support/in-process.ts';

/** A member whose log blocks after each commit, before it is acknowledged, while the first number of its gate is 1. */
interface Member {
  readonly group: Texts;
  readonly gate: Int32Array<SharedArrayBuffer>;
}

let folder: string;
const nodes: LocalNode[] = [];
const members: Member[] = [];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mosaik-stall-'));
  for (const name of ['first', 'second', 'third']) {
    const node = await startLocalNode(name, nodes);
    nodes.push(node);
    const gate = new Int32Array(new SharedArrayBuffer(8));
    const storage = sqlite(join(folder, name), { pauseAt: { point: 'committed', gate: gate.buffer } });
    members.push({ gate, group: await node.join(storage, { founders: 3 }) });
  }
  await Promise.all(members.map(({ group }) => group.log().until(() => group.stats.voters.length === 3)));
}, 60_000);

afterEach(async () => {
  for (const member of members.splice(0)) open(member);
  await Promise.all(nodes.splice(0).map((node) => node.close()));
  await rm(folder, { recursive: true });
});

function open({ gate }: Member): void {
  Atomics.store(gate, 0, 0);
  Atomics.notify(gate, 0);
}

/** Closes the gate. Resolves when the log is blocked. */
async function hold({ gate }: Member): Promise<void> {
  Atomics.store(gate, 1, 0);
  Atomics.store(gate, 0, 1);
  await Atomics.waitAsync(gate, 1, 0).value;
}

const bondsOf = ({ group }: Member): readonly number[] => group.bonds().value.map((bond) => bond.bondedAtMs);

it('a blocked disk delays neither the process nor its heartbeats, and a leader transfers leadership', {
  tags: 'slow',
  timeout: 60_000,
}, async () => {
  const leader = members.find(({ group }) => group.stats.role === 'leader') as Member;
  const [other] = members.filter((member) => member !== leader) as [Member];
  const bonds = members.map(bondsOf);
  const { term } = leader.group.stats;
  const held = hold(leader);
  const own = leader.group.execute({ put: 'own', value: 'x' });
  await held;
  // The others have stored the command.
  await own;
  // All members are in this process. If one of them waited for its disk synchronously, this could not happen.
  await leader.group.when().isFollower();
  for (let value = 0; value < 20; value++) await other.group.execute({ put: 'other', value: `${value}` });
  expect(members.map(bondsOf)).toEqual(bonds);
  expect(other.group.stats.term).toBe(term + 1);
  open(leader);
  expect(await other.group.query({ get: 'own' }, 'strong')).toMatchObject({
    result: { entries: [{ value: 'x' }] },
  });
  expect(members.map(bondsOf)).toEqual(bonds);
});
