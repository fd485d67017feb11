/** A member of a job queue: `mosaik.ts INDEX FOLDER ADDRESS`. The first one adds jobs, and the others process them. */
import { join } from 'node:path';
import { Network, queue } from 'mosaik';
import { sleep, systemRuntime } from 'mosaik/primitives';
import { sqlite } from 'mosaik/sqlite';
import { reportReady } from '../../child.ts';
import { ageOf, CONCURRENCY, type JobData, reportProducer } from './producer.ts';

const [index = '0', folder = '', address = ''] = process.argv.slice(2);
const node = await Network.create('bench', {
  listen: ['127.0.0.1:0'],
  bootstrap: address === '' ? [] : [address],
});
const jobs = await node.queues.open(queue<JobData, number>('jobs'), {
  storage: sqlite(join(folder, `${index}.db`)),
});
if (index === '0')
  reportProducer(node.local.addresses.value[0] ?? '', async (data) => (await jobs.add(data)).result());
else {
  jobs.work(({ data }) => ageOf(data), { concurrency: CONCURRENCY });
  // From now on, each write needs the disks of two members.
  while (jobs.stats.group.voters.length <= Number(index)) await sleep(systemRuntime, 20);
  reportReady('');
}
