/** Entry point of `npm run demo`. */
import { constants } from 'node:os';
import { parseArgs } from 'node:util';
import { DemoInputError, runDemo } from './run-demo.ts';

const HELP = `Usage: npm run demo -- [options]

Runs ten processes that trade with each other, and kills some of them.

  --input FILE   trade your own orders: one JSON object per line, such as
                 {"side":"buy","symbol":"ACME","price":10150,"quantity":5}
  --watch        run until Ctrl-C, and repeat the orders
  --json         print only the report, as JSON
  --help         print this text

Exit codes: 0 all checks have succeeded, 1 a check has failed, 2 invalid option or file.
`;

/** An invalid option or input, which is reported without a stack trace. */
class UsageError extends Error {
  override readonly name = 'UsageError';
}

async function main(args: readonly string[]): Promise<number> {
  const { input, watch: isWatched, json: isJson, help } = valuesIn(args);
  const { stdout, stderr } = process;
  if (help) {
    stdout.write(HELP);
    return 0;
  }
  if (isWatched && isJson)
    throw new UsageError(
      '--watch and --json cannot be combined, because --json prints its report at the end',
    );
  const leave = new AbortController();
  // Unlike the default action of a signal, `process.exit` lets the demo remove its temporary folder.
  const exit = (signal: NodeJS.Signals): void => process.exit(128 + constants.signals[signal]);
  process.on('SIGINT', (signal) => (leave.signal.aborted ? exit(signal) : leave.abort()));
  process.on('SIGTERM', exit);
  process.on('SIGHUP', exit);
  const holds = await runDemo({ input, isWatched, isJson, stdout, stderr, signal: leave.signal });
  return holds ? 0 : 1;
}

function valuesIn(args: readonly string[]): {
  readonly input?: string;
  readonly watch: boolean;
  readonly json: boolean;
  readonly help: boolean;
} {
  const flag = { type: 'boolean', default: false } as const;
  try {
    const options = { input: { type: 'string' }, watch: flag, json: flag, help: flag } as const;
    return parseArgs({ args: [...args], options }).values;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof UsageError || error instanceof DemoInputError)) throw error;
  process.stderr.write(`${error.message}\n\n${HELP}`);
  process.exitCode = 2;
}
