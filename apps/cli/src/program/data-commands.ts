import { type Command, Option } from 'commander';
import { type CallOptions, call } from '../commands/call.ts';
import { mirror } from '../commands/mirror.ts';
import { type PubOptions, pub } from '../commands/pub.ts';
import { type SubOptions, sub } from '../commands/sub.ts';
import { addNetworkOptions, wholeNumber } from './options.ts';
import type { Runner } from './runner.ts';

const PUB_EXAMPLES = `
Each line becomes one datum. Waits for a consumer, and reads the input at the rate of the slowest one:
  $ mosaik pub access-log < some.log
  $ tail -F some.log | mosaik pub access-log --consumers 2
  $ jq -c '.[]' trades.json | mosaik pub trades --ndjson --retain trades.db --stay`;

const SUB_EXAMPLES = `
Prints strings unchanged and other data as JSON, one datum per line. --json adds the origin of each datum.
  $ mosaik sub access-log
  $ mosaik sub trades --where '{"price":{"$gte":100}}'
  $ mosaik sub trades --from start --until-end > all.ndjson     print what pub --retain has stored, and exit

Missing data is reported on standard error and causes exit code 5.`;

const CALL_EXAMPLES = `
Prints strings unchanged and other responses as JSON. If the function returns a stream, prints one response per line.
  $ mosaik call greet '{"name":"Ann"}'
  $ seq 3 | mosaik call sum --stdin                    for a function that takes a stream of requests
  $ mosaik call status --with-tag eu`;

/** Adds the commands that send, receive and mirror data, and call functions. */
export function addDataCommands(program: Command, run: Runner): void {
  addPub(program, run);
  addSub(program, run);
  addCall(program, run);
  const mirrored = program
    .command('mirror')
    .description('Copy a stream that another node retains (pub --retain), and serve it; runs until Ctrl-C')
    .argument('<stream>', 'name of the stream')
    .argument('<file>', 'file for the data, or "memory"')
    .action((stream: string, file: string, _options: unknown, command: Command) =>
      run(command, (context) => mirror(context, { stream, file })),
    );
  addNetworkOptions(mirrored);
}

interface PubFlags {
  readonly ndjson?: boolean;
  readonly consumers?: number;
  readonly dropSlow?: boolean;
  readonly retain?: string;
  readonly stay?: boolean;
}

function addPub(program: Command, run: Runner): void {
  const command = program
    .command('pub')
    .description('Send each line of standard input to a stream')
    .argument('<stream>', 'name of the stream')
    .option('--ndjson', 'parse each line as JSON; invalid lines are reported and skipped')
    .option(
      '-c, --consumers <number>',
      'send only while at least this many consumers are connected (default: 1)',
      wholeNumber(0),
    )
    .option('--drop-slow', 'disconnect a consumer that slows down the others instead of waiting for it')
    .option('--retain <file>', 'store the data for late consumers, in a file or in "memory"')
    .option('--stay', 'with --retain: serve the data after the end of the input, until Ctrl-C')
    .addHelpText('after', PUB_EXAMPLES)
    .action((stream: string, { ndjson = false, consumers, ...flags }: PubFlags, self: Command) => {
      const options: PubOptions = { stream, format: ndjson ? 'ndjson' : 'lines', consumers, ...flags };
      return run(self, (context) => pub(context, options));
    });
  addNetworkOptions(command);
}

function addSub(program: Command, run: Runner): void {
  const command = program
    .command('sub')
    .description('Print the data of a stream; runs until Ctrl-C')
    .argument('<stream>', 'name of the stream')
    .option(
      '--from <where>',
      'start position in a retained stream: start, end, an offset, or a time such as 2026-01-31T12:00Z',
    )
    .option(
      '--where <criteria>',
      'print only data that matches these criteria, given as JSON; the producer filters',
    )
    .option('--count <number>', 'exit after this number of datums', wholeNumber(1))
    .option(
      '--until-end',
      'exit when all producers have closed, or with --from at the end of the retained data',
    )
    .addOption(new Option('--with-tag <tag>', 'only from producers with this tag').conflicts('from'))
    .addHelpText('after', SUB_EXAMPLES)
    .action((stream: string, options: Omit<SubOptions, 'stream'>, self: Command) =>
      run(self, (context) => sub(context, { stream, ...options })),
    );
  addNetworkOptions(command);
}

function addCall(program: Command, run: Runner): void {
  const command = program
    .command('call')
    .description('Call a function that another node handles, and print the response')
    .argument('<function>', 'name of the function')
    .argument('[request]', 'its argument, as JSON')
    .option('--stdin', 'send a stream of requests: each line of standard input, as JSON')
    .option('--with-tag <tag>', 'only handlers with this tag')
    .addHelpText('after', CALL_EXAMPLES)
    .action(
      (
        name: string,
        request: string | undefined,
        options: Omit<CallOptions, 'name' | 'request'>,
        self: Command,
      ) => run(self, (context) => call(context, { name, request, ...options })),
    );
  addNetworkOptions(command);
}
