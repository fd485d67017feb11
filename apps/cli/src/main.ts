#!/usr/bin/env node
/** Entry point of the `mosaik` program. */
import { ExitCode } from './exit-code.ts';
import { processIo } from './io.ts';
import { run } from './run.ts';

const interruption = new AbortController();
const io = processIo(interruption.signal);

/**
 * A terminal, a shell and `timeout` can each forward the same Ctrl-C. A signal within this time after the first one is therefore ignored,
 * in ms.
 */
const SAME_SIGNAL_MS = 500;
let interruptedAtMs = 0;

/** The first signal ends the command gracefully. A second one ends the process immediately. */
const onSignal = (signal: NodeJS.Signals): void => {
  if (!interruption.signal.aborted) {
    interruptedAtMs = performance.now();
    interruption.abort(new Error('interrupted'));
  } else if (performance.now() - interruptedAtMs > SAME_SIGNAL_MS) {
    // An exit waits for the thread pool, in which a write to a stalled reader can block.
    if (process.getActiveResourcesInfo().includes('FSReqCallback'))
      process.off(signal, onSignal).kill(process.pid, signal);
    process.exit(ExitCode.Interrupted);
  }
};
process.on('SIGINT', onSignal);
process.on('SIGTERM', onSignal);
process.on('SIGHUP', onSignal);
// The reader of standard output has closed it, as in `mosaik peers | head`.
io.stdout.on('error', (error) => interruption.abort(error));
process.stderr.on('error', () => {});

const code = await run(process.argv.slice(2), io);
process.stdin.destroy();
// Exits only after all output has been written to the pipes.
for (const output of [io.stdout, process.stderr])
  if (output.writable) await new Promise((resolve) => output.write('', resolve));
process.exit(code);
