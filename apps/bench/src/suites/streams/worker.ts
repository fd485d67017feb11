/** A benchmark process in one role: `worker.ts SYSTEM ROLE PAYLOAD ADDRESS…`. */
import { enableCompileCache } from 'node:module';
import { type Requests, reportReady } from '../../child.ts';
import type { PayloadName } from './payload.ts';
import type { Party, PartyOptions, Role, System } from './system.ts';
import { type SystemName, systems } from './systems.ts';

// Speeds up the imports below. Dozens of these processes start, and their start is not measured.
enableCompileCache();

type Opened = { readonly party: Party; readonly requests: Requests };

/** Starts a role, and returns the requests that the parent can send. */
const roles: Record<Role, (system: Partial<System>, options: PartyOptions) => Promise<Opened | undefined>> = {
  async producer(system, options) {
    const party = await system.producer?.(options);
    return party && { party, requests: { send: (count) => party.send(count) } };
  },
  async broadcaster(system, options) {
    const party = await system.broadcaster?.(options);
    return party && { party, requests: { start: async () => party.start(), stop: () => party.stop() } };
  },
  async consumer(system, options) {
    const party = await system.consumer?.(options);
    return (
      party && {
        party,
        requests: {
          receive: (count) => party.receive(count),
          total: async () => party.total(),
          add: async (count) => party.add?.(count),
        },
      }
    );
  },
  async requester(system, options) {
    const party = await system.requester?.(options);
    return party && { party, requests: { roundTrips: (count) => party.roundTrips(count) } };
  },
  async responder(system, options) {
    const party = await system.responder?.(options);
    return party && { party, requests: {} };
  },
};

const kept: object[][] = [];

/** Keeps small objects, as the cache of an application does. */
function fillHeap(objects: number): void {
  for (let count = 0; count < objects; count += 1_000)
    kept.push(Array.from({ length: 1_000 }, (_, index) => ({ name: `key ${count + index}`, list: [index] })));
}

const [name, role, payload, ...addresses] = process.argv.slice(2) as [
  SystemName,
  Role,
  PayloadName,
  ...string[],
];
const opened = await roles[role](await systems[name](), { addresses, payload });
if (opened === undefined) throw new Error(`${name} has no ${role}`);
const { party, requests } = opened;
reportReady(party.address, {
  ...requests,
  fillHeap: async (objects) => fillHeap(objects),
  connected: async (others) => void (await party.connected(others)),
});
