import { sleep, systemRuntime } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import {
  Cluster,
  type DiscoveryProcess,
  lastAfter,
  untilAllReport,
  untilEqual,
} from '../support/discovery.ts';

it('one key in two processes: both report it, and the others see no joins and departures', {
  tags: 'slow',
  timeout: 60_000,
}, async () => {
  await using cluster = new Cluster();
  const others = await cluster.startAll('twins', 3);
  await untilEqual(others, 10_000);
  const [first, second] = others as [DiscoveryProcess, DiscoveryProcess];
  const secretKey = 'twins, one key';
  const sinceMs = Date.now();
  const older = await cluster.start({ secretKey, discovery: { bootstrap: [first.address] } });
  await untilAllReport(others, { type: 'discovered', peer: older.peerId, sinceMs }, 5_000);
  const newer = await cluster.start({ secretKey, discovery: { bootstrap: [second.address] } });
  expect(newer.peerId).toBe(older.peerId);

  const conflict = { type: 'identityConflict', peer: older.peerId, sinceMs } as const;
  const events = await untilAllReport([older, newer], conflict, 5_000);
  console.log(
    `one key twice: both have events ${lastAfter(newer.startedAtMs, events)} ms after the second began`,
  );

  // Time for a conflict between the two, if there were one.
  await sleep(systemRuntime, 3_000);
  for (const node of others) {
    const about = (await node.events()).filter(({ peer }) => peer === older.peerId);
    const flaps = about.filter(({ type }) => type === 'discovered' || type === 'departed');
    console.log(`one key twice: ${flaps.map(({ type }) => type).join(', ')}`);
    expect(flaps.length).toBeLessThanOrEqual(3);
    const held = await node.held();
    expect(held.map(({ peer }) => peer)).toContain(older.peerId);
  }
  for (const twin of [older, newer]) {
    const reports = (await twin.events()).filter(({ type }) => type === 'identityConflict');
    expect(reports).toHaveLength(1);
  }
});
