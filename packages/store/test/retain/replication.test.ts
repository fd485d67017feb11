import { createScope, type PeerId, systemRuntime } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { expect, it } from 'vitest';
import { Replication } from '../../src/serve/replication.ts';
import { encodeStored } from '../../src/wire/messages.ts';

const log = { extent: { first: 0, next: 10 }, fail: () => {} };

it('the late report on an older link of a mirror does not replace its newer link', async () => {
  await using scope = createScope({ runtime: systemRuntime, name: 'test', onError: () => {} });
  const replication = new Replication({
    scope,
    replicas: 2,
    next: 0,
    machineOf: () => 'machine',
    watch: () => () => {},
  });
  const open = () => {
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
    const [reader, writer] = [readable.getReader(), writable.getWriter()];
    const link = { peer: 'mirror' as PeerId, receive: async () => (await reader.read()).value };
    const ended = replication.listen(link as Link<Uint8Array>, log, scope.signal);
    const report = (next: number): void => void writer.write(encodeStored({ from: 0, next }));
    return { report, close: () => writer.close().then(() => ended) };
  };
  const [older, newer] = [open(), open()];
  newer.report(5);
  await replication.reaches(5);
  older.report(2);
  await older.close();
  expect(replication.counts.connected).toBe(1);
  newer.report(10);
  await replication.reaches(10);
  await newer.close();
});
