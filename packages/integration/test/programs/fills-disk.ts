// Fills the disk at a folder with a retained stream, and then sends until retention has made room. Start it on a small file system.
import { DatabaseSync } from 'node:sqlite';
import { setImmediate } from 'node:timers/promises';
import { Network, stream } from 'mosaik';
import { sqlite } from 'mosaik/sqlite';

const [folder, company] = process.argv.slice(2);
const Images = stream<Uint8Array>('images');

await using network = await Network.create('full disk', { secretKey: 'producer', listen: ['127.0.0.1:0'] });
const storage = sqlite(`${folder}/store.db`);
await network.store.retain(Images, { storage, retention: { maxAgeMs: 3_000 } });
const producer = network.streams.producer(Images);
const image = new Uint8Array(500_000);
const send = (): Promise<string> =>
  producer.send(image).then(
    () => 'stored',
    (error: { code: string }) => error.code,
  );

// Its transaction prevents checkpoints until the disk is full.
using backup = new DatabaseSync(`${folder}/store.db`, { readOnly: true });
if (company === 'during a backup') backup.exec('BEGIN; SELECT * FROM sqlite_schema');

for (const awaited of ['ERR_LOG_IO', 'stored']) {
  while ((await send()) !== awaited) await setImmediate();
  if (backup.isOpen) backup.close();
  process.stdout.write(`${awaited}\n`);
}
