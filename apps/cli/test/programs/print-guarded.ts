/** Runs a program that prints 2 MB. Sends a message to the parent process when the output has stalled while timers still run. */
import { runGuarded } from '../../src/commands/guarded-program.ts';
import { processIo } from '../../src/io.ts';

const { signal } = new AbortController();
const io = processIo(signal);
// Creates the stream, as the messages of the command do.
io.stderr.write('');
let stalls = 0;
io.stdout.on('drain', () => {
  stalls = 0;
});
const timer = setInterval(() => {
  if (io.stdout.writableNeedDrain && ++stalls === 5) process.send?.('stalled');
}, 10);
await runGuarded(['seq', '300000'], { io, env: process.env, lost: signal });
clearInterval(timer);
