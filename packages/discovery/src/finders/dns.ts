import { InvalidArgumentError } from '@mosaik/primitives';
import type { Address } from '@mosaik/transport';
import type { Finder } from './finder.ts';

/** Port of names without one. `mosaik bootstrap` listens on it by default. */
const DEFAULT_PORT = 4747;
/** Maximum number of SRV records that are used. Each one needs a lookup, and an answer can contain thousands. */
const MAX_RECORDS = 32;
const SERVICE = /^_[^.]+\._tcp\.[^:]+$/;
const HOST = /^[^\s:/]+(:\d{1,5})?$/;

interface ServiceRecord {
  readonly name: string;
  readonly port: number;
  readonly priority: number;
  readonly weight: number;
}

/** Options of {@link dns}. */
export interface DnsOptions {
  /** Looks up the SRV records of a service. Default: the resolver of Node.js. */
  readonly resolveSrv?: (service: string) => Promise<readonly ServiceRecord[]>;
}

/**
 * Finds nodes by a name in DNS. The name is looked up again while nodes are missing.
 *
 * @param name either a host name, such as `shop.default.svc.cluster.local:4747`, whose A and AAAA records each lead to a node; or a service,
 *   such as `_mosaik._tcp.example.org`, whose SRV records contain hosts and ports. The default port is 4747.
 * @throws {InvalidArgumentError} when the name has another form.
 */
export function dns(name: string, { resolveSrv = resolveWithNode }: DnsOptions = {}): Finder {
  const isService = SERVICE.test(name);
  if (!isService && !HOST.test(name))
    throw new InvalidArgumentError('name', 'must be a host name, host:port, or _service._tcp.domain', name);
  return {
    name: `dns ${name}`,
    isAuthoritative: true,
    async *find(): AsyncGenerator<Address> {
      if (!isService) yield name.includes(':') ? name : `${name}:${DEFAULT_PORT}`;
      else
        for (const { name: host, port } of inOrder(await resolveSrv(name)).slice(0, MAX_RECORDS))
          yield `${host}:${port}`;
    },
  };
}

/** Sorts by priority and weight, and then by name, so that all nodes get the same order. */
function inOrder(records: readonly ServiceRecord[]): readonly ServiceRecord[] {
  const compareTargets = (a: ServiceRecord, b: ServiceRecord): number =>
    a.name === b.name ? a.port - b.port : a.name < b.name ? -1 : 1;
  return records.toSorted((a, b) => a.priority - b.priority || b.weight - a.weight || compareTargets(a, b));
}

async function resolveWithNode(service: string): Promise<readonly ServiceRecord[]> {
  // Imported on demand, because most nodes do not need it.
  const { resolveSrv } = await import('#platform/resolve-srv');
  return resolveSrv(service);
}
