import { type Command, InvalidArgumentError } from 'commander';
import {
  type AuthorityOptions,
  type IssueOptions,
  initAuthority,
  issue,
  listPasses,
  MAX_DAYS,
  renew,
  revoke,
} from '../commands/authority.ts';
import { addNetworkOptions, addOutputOptions, repeatable } from './options.ts';
import type { Runner } from './runner.ts';

const STEPS = `
Passes decide which nodes are members, and in which roles:
  1. mosaik authority init shop.invite
     creates the authority, and adds it to the invite
  2. mosaik authority issue PEER --role matcher --out node.pass
     for each node, which then starts with --key node.key --pass node.pass; mosaik keygen node.key prints PEER
  3. Copy the invite to every node, and restart them one after the other.
     If the network must keep running, restart them twice: first with --no-require-passes, and then without it.

To disconnect a node everywhere within seconds: mosaik authority revoke PEER --invite shop.invite`;

const DEFAULT_DAYS = 90;

/** Adds the commands that issue and revoke membership passes. */
export function addAuthorityCommands(program: Command, run: Runner): void {
  const authority = program
    .command('authority')
    .description('Issue and revoke the membership passes of nodes: init, issue, renew, revoke, list')
    .addHelpText('after', STEPS);
  addInit(authority, run);
  addIssue(authority, run);
  const revoked = authority
    .command('revoke')
    .description('Revoke the pass of a node: all others disconnect it within seconds')
    .argument('<peer>', 'peer id of the node, or its first characters')
    .action((peer: string, options: AuthorityOptions, self: Command) =>
      run(self, (context) => revoke(context, { ...options, peer })),
    );
  addNetworkOptions(addFile(revoked));
  const listed = authority
    .command('list')
    .description('List the nodes that have a pass, and until when')
    .action((options: AuthorityOptions, self: Command) =>
      run(self, (context) => listPasses(context, options)),
    );
  addOutputOptions(addFile(listed));
}

function addInit(authority: Command, run: Runner): void {
  const made = authority
    .command('init')
    .description('Create the authority of a network, in NAME.authority beside the invite')
    .argument('<invite>', 'invite file to update with the public key of the authority')
    .option(
      '--finish',
      'remove earlier authorities from the invite, after all nodes have a pass of the new one',
    )
    .action((invite: string, options: { finish?: boolean }, self: Command) =>
      run(self, (context) => initAuthority(context, { invite, ...options })),
    );
  addOutputOptions(made);
}

function addIssue(authority: Command, run: Runner): void {
  const issued = authority
    .command('issue')
    .description('Create a pass for a node, which makes it a member')
    .argument('<peer>', 'peer id of the node, which keygen prints')
    .addOption(repeatable('--role <role>', 'role that the pass certifies; repeatable'))
    .option('--days <days>', 'lifetime', days, DEFAULT_DAYS)
    .option('--out <file>', 'write the pass to a file, which is replaced atomically (default: print it)')
    .action(
      (
        peer: string,
        { role = [], ...options }: { role?: string[]; days: number; out?: string },
        self: Command,
      ) => run(self, (context) => issue(context, { ...options, peer, roles: role })),
    );
  addOutputOptions(addFile(issued));
  const renewed = authority
    .command('renew')
    .description('Create a new pass for a member, with the same roles; a running node needs no restart')
    .argument('<peer>', 'peer id of the node, or its first characters')
    .option('--days <days>', 'lifetime', days, DEFAULT_DAYS)
    .option('--out <file>', 'write the pass to a file, which is replaced atomically (default: print it)')
    .action((peer: string, options: Omit<IssueOptions, 'peer'>, self: Command) =>
      run(self, (context) => renew(context, { ...options, peer })),
    );
  addOutputOptions(addFile(renewed));
}

function addFile(command: Command): Command {
  return command.option(
    '--authority <file>',
    'authority, created by init (default: the only *.authority file in this folder)',
  );
}

function days(text: string): number {
  const value = Number(text);
  if (text.trim() !== '' && value > 0 && value <= MAX_DAYS) return value;
  throw new InvalidArgumentError(`Expected a number of days above 0 and up to ${MAX_DAYS}.`);
}
