import type { Command } from 'commander';
import { type BootstrapOptions, bootstrap } from '../commands/bootstrap.ts';
import { type DoctorOptions, doctor } from '../commands/doctor.ts';
import { find } from '../commands/find.ts';
import { groups } from '../commands/groups.ts';
import { keygen } from '../commands/keygen.ts';
import { type PeersOptions, peers } from '../commands/peers.ts';
import { type RotateOptions, rotateSecret } from '../commands/rotate-secret.ts';
import { streams } from '../commands/streams.ts';
import { top } from '../commands/top.ts';
import { type UiOptions, ui } from '../commands/ui.ts';
import { addNetworkOptions, addOutputOptions, DAY_MS, duration, repeatable, wholeNumber } from './options.ts';
import type { Runner } from './runner.ts';

const TOP_INTERVAL_MS = 1_000;

/** Adds the commands that start and inspect a network. */
export function addInspectCommands(program: Command, run: Runner): void {
  addStartCommands(program, run);
  addListCommands(program, run);
  const drawn = program
    .command('top')
    .description('Show peers, streams and groups live')
    .option('--interval <duration>', 'refresh interval (default: 1s)', duration(1, DAY_MS))
    .option('--once', 'print once and exit (default when stdout is not a terminal)')
    .action(
      ({ interval = TOP_INTERVAL_MS, ...options }: { interval?: number; once?: boolean }, command: Command) =>
        run(command, (context) => top(context, { ...options, intervalMs: interval })),
    );
  addNetworkOptions(drawn);
  const served = program
    .command('ui')
    .description('Show the network live in a browser on this machine; runs until Ctrl-C')
    .option('--port <port>', 'port of the dashboard on this machine', wholeNumber(0, 65_535), 0)
    .option('--allow-changes', 'allow the dashboard to change the network, such as to retry jobs')
    .action((options: UiOptions, command: Command) => run(command, (context) => ui(context, options)));
  addNetworkOptions(served);
  const asked = program
    .command('doctor')
    .description('Find out why a peer, stream or group is not connected')
    .argument('[peer]', 'id of the missing peer, or its first characters')
    .option('--stream <name>', 'name of the stream that delivers no data')
    .option('--with-tag <tag>', 'tag that the peer should have')
    .option('--ticket-key <file>', 'key of the issuer of tickets, to name the check that a ticket fails')
    .option('--ticket-images <file>', 'JSON file with accepted TDX measurements, for tickets of TDX guests')
    .addHelpText('after', '\nExits with 0 when everything works, with 1 when it finds a problem.')
    .action((peer: string | undefined, options: DoctorOptions, command: Command) =>
      run(command, (context) => doctor(context, { ...options, ...(peer === undefined ? {} : { peer }) })),
    );
  addNetworkOptions(asked);
  const searched = program
    .command('find')
    .description('Show the addresses that finders return, and which nodes answer there')
    .addHelpText('after', '\nExits with 1 when no node answers.')
    .action((_options: unknown, command: Command) => run(command, find));
  addNetworkOptions(searched);
}

function addStartCommands(program: Command, run: Runner): void {
  const made = program
    .command('keygen')
    .description('Create a secret key, so that a node keeps its identity after a restart')
    .argument('[file]', 'file to create, readable by its owner only', 'mosaik.key')
    .option('--force', 'overwrite an existing key')
    .action((file: string, options: { force?: boolean }, command: Command) =>
      run(command, (context) => keygen(context, { file, ...options })),
    );
  addOutputOptions(made);
  const rotated = program
    .command('rotate-secret')
    .description('Replace the secret of a network, in two steps and without downtime')
    .argument('<invite>', 'invite file to update')
    .option('--finish', 'second step: remove the old secret, after all nodes have received the new one')
    .action((file: string, options: Omit<RotateOptions, 'file'>, command: Command) =>
      run(command, (context) => rotateSecret(context, { file, ...options })),
    );
  addOutputOptions(rotated);
  const started = program
    .command('bootstrap')
    .description('Start a network, or a node that others can join through; runs until Ctrl-C')
    .addHelpText(
      'after',
      '\nListens on port 4747 of all interfaces by default. Creates the invite NAME.invite if none is given.',
    )
    .addOption(
      repeatable(
        '--announce <address>',
        'address at which other nodes reach this one, for the invite and the catalog, such as that of a router that forwards the port; repeatable (default: the addresses listened on)',
      ),
    )
    .action((options: BootstrapOptions, command: Command) =>
      run(command, (context) => bootstrap(context, options)),
    );
  addNetworkOptions(started);
}

function addListCommands(program: Command, run: Runner): void {
  const listed = program
    .command('peers')
    .description('List all peers')
    .option('-w, --watch', 'keep running and print changes; until Ctrl-C')
    .option('--with-tag <tag>', 'only peers with this tag')
    .option('--with-role <role>', 'only peers whose membership pass certifies this role')
    .action((options: PeersOptions, command: Command) => run(command, (context) => peers(context, options)));
  addNetworkOptions(listed);
  const named = program
    .command('streams')
    .description('List all streams with their producers and consumers')
    .action((_options: unknown, command: Command) => run(command, streams));
  addNetworkOptions(named);
  const grouped = program
    .command('groups')
    .description('List all groups with Raft leader, term, commit index and lag')
    .action((_options: unknown, command: Command) => run(command, groups));
  addNetworkOptions(grouped);
}
