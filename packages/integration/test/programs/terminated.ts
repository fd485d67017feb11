/** A program as users write it: its node handles signals, and its loops ignore them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { leader, Network, stream } from 'mosaik';

const [bootstrap = '', work] = process.argv.slice(2);
const Readings = stream<number>('readings');

const node = await Network.create('signals', {
  listen: ['127.0.0.1:0'],
  bootstrap: [bootstrap],
  tags: [`process ${process.pid}`],
  handleSignals: work !== 'own',
});
// A program that closes the node itself, and does not catch the error of its loop either.
if (work === 'own') process.once('SIGTERM', () => void node.close());

if (work === 'send' || work === 'own') {
  const producer = node.streams.producer(Readings);
  for (let celsius = 20; ; celsius++) {
    await producer.send(celsius);
    await sleep(10);
  }
}
if (work === 'sendMany') {
  const producer = node.streams.producer(Readings);
  while (true) await producer.sendMany([20, 21]).then(() => sleep(10));
}
if (work === 'receive') {
  for await (const celsius of node.streams.consumer(Readings)) console.log(celsius);
  console.log('the loop has ended');
}
if (work === 'lead') {
  const nightly = await node.collections.open(leader('nightly'));
  await nightly.whileLeading(() => console.log('it leads'));
  while (true) await nightly.whileLeading(() => sleep(10)).catch(() => {});
}
if (work === 'wait') await new Promise(() => {});
if (work === 'sleep') await sleep(100_000, undefined, { signal: node.closed });
if (work === 'other') setInterval(() => {}, 1_000);
// Like Sentry, which leaves the decision to other listeners.
if (work === 'report')
  process.on('uncaughtException', (error) => {
    console.error(error);
    if (process.listenerCount('uncaughtException') === 1) process.exit(1);
  });
if (work === 'timeout') {
  await using _ = node;
  await node.streams.consumer(stream('silent')).receive({ signal: AbortSignal.timeout(1) });
}
if (work === 'domain') await import('node:domain');
if (work === 'fail' || work === 'report' || work === 'domain') {
  await node.streams
    .consumer(Readings)
    .receive()
    .catch(() => {});
  throw new Error('a mistake of the program');
}
