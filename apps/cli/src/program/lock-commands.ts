import type { Command } from 'commander';
import { leader, lock } from 'mosaik';
import type { LockHolder } from 'mosaik/collections';
import type { CollectionFlags, Outcome } from '../commands/collections.ts';
import { lockRun } from '../commands/lock-run.ts';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { addActions, spaceOf, withKeys } from './collection-commands.ts';
import { addNetworkOptions } from './options.ts';
import type { Runner } from './runner.ts';

const LOCK_EXAMPLES = `
Only one of these programs runs at a time, on any machine of the network. The others wait as long as necessary:
  $ mosaik lock run backup -- ./backup.sh

The program receives the fencing token in MOSAIK_LOCK_TOKEN. Each token is larger than all earlier ones, unless the clock
was set back while no process had the lock open. The exit code is that of the program, or 128 plus the number of the signal
that ended it. Node.js cannot report real-time signals, so the code is 0 after one of them.

If the lock is lost, the program gets SIGTERM, and SIGKILL after half a second. It also ends if this command is killed. On
Linux, this includes its child processes, unless they run as another user, or replace their environment or title.

The running commands keep the lock in memory and vote, unless a program has it open on disk. If one of only two members is
killed, the lock then stops working until the other one has ended. To avoid this, keep it on disk in a permanent program.`;

/** Adds the commands that use locks and elections. */
export function addLockCommands(program: Command, run: Runner): void {
  addLock(program, run);
  addLeader(program, run);
}

function addLock(program: Command, run: Runner): void {
  const group = addActions(
    program,
    run,
    { command: 'lock', title: 'lock', define: lock },
    {
      show: {
        description: 'Print the node that holds the lock; exits with 3 if none does',
        isReader: true,
        run: ({ holder }, _, context) => printHolder(holder, context),
      },
    },
  );
  const command = withKeys(group.command('run <lock> <program...>'))
    .description('Run a program while holding the lock')
    .addHelpText('after', LOCK_EXAMPLES)
    .option('--space <name>', spaceOf('lock'))
    .action((name: string, words: string[], flags: CollectionFlags, self: Command) =>
      run(self, (context) => lockRun(context, { name, program: words, ...flags })),
    );
  addNetworkOptions(command);
}

function addLeader(program: Command, run: Runner): void {
  addActions(
    program,
    run,
    { command: 'leader', title: 'leader election', define: leader },
    {
      show: {
        description: 'Print the node whose task runs (whileLeading); exits with 3 if none does',
        isReader: true,
        run: (election, _, context) => printHolder(election.leader, context),
      },
    },
  );
}

async function printHolder(holder: LockHolder | undefined, { console }: Context): Promise<Outcome> {
  if (holder === undefined) return ExitCode.NotFound;
  await console.show(holder, () => `${holder.peer}\t${holder.token}`);
}
