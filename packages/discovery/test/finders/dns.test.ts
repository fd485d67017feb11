import type { UniqueId } from '@mosaik/primitives';
import { systemRuntime } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { type DnsOptions, dns } from '../../src/index.ts';

const SERVICE = '_mosaik._tcp.example.org';

function find(name: string, options?: DnsOptions): Promise<string[]> {
  const { signal } = new AbortController();
  return Array.fromAsync(dns(name, options).find('' as UniqueId, { runtime: systemRuntime, signal }));
}

it.each([
  ['shop.default.svc.cluster.local', 'shop.default.svc.cluster.local:4747'],
  ['shop:4000', 'shop:4000'],
])('finds nodes at the host name %s', async (name, address) => {
  expect(await find(name)).toEqual([address]);
});

it('sorts the hosts of a service by priority, weight and name', async () => {
  const record = (name: string, priority: number, weight: number) => ({ name, port: 4747, priority, weight });
  const records = [record('c', 2, 9), record('b', 1, 1), record('a', 1, 1), record('d', 1, 5)];
  const found = await find(SERVICE, { resolveSrv: async () => records });
  expect(found).toEqual(['d:4747', 'a:4747', 'b:4747', 'c:4747']);
});

it.each(['', 'http://example.org', 'a b', '_mosaik._udp.example.org:1:2'])(
  'rejects the name "%s"',
  (name) => {
    expect(() => dns(name)).toThrow('must be a host name, host:port, or _service._tcp.domain');
  },
);

it('returns only the first 32 hosts of a service, in whatever order the name server sends them', async () => {
  const record = (priority: number) => ({ name: `host${priority}`, port: 4747, priority, weight: 0 });
  const records = Array.from({ length: 2_000 }, (_, index) => record(index));
  const found = await find(SERVICE, { resolveSrv: async () => records.toReversed() });
  expect(found).toEqual(records.slice(0, 32).map(({ name }) => `${name}:4747`));
});
