/** A job that runs on one node at a time. Three nodes elect a leader, which runs the job. When it leaves, another node takes over. */
import { setTimeout as sleep } from 'node:timers/promises';
import { leader, Network } from 'mosaik';

const Janitor = leader('janitor');
const listen = ['/ip4/127.0.0.1/tcp/0'];

/**
 * The job. Its signal fires before another node can take over. A suspended process may notice that too late, so a system that the job writes
 * to should reject writes with a lower token than the highest one that it has seen.
 */
async function work(name: string, signal: AbortSignal, token: number): Promise<void> {
  console.error(`${name} does the job, with the token ${token}`);
  for (let run = 0; run < 3; run++) await sleep(20, undefined, { signal });
}

const ann = await Network.create('janitors', { listen });
const bootstrap = ann.local.addresses.value;
const nodes = {
  ann,
  bob: await Network.create('janitors', { listen, bootstrap }),
  cleo: await Network.create('janitors', { listen, bootstrap }),
};
const members = await Promise.all(
  Object.entries(nodes).map(async ([name, node]) => ({
    name,
    node,
    election: await node.collections.open(Janitor, { consensus: { founders: 3 } }),
  })),
);

let leaders = 0;
await Promise.all(
  members.map(async ({ name, node, election }) => {
    await election.whileLeading(async (signal, token) => {
      await work(name, signal, token);
      console.log(`leader ${++leaders} has done the job three times, and leaves`);
    });
    await node.close();
  }),
);
