import type { Command } from 'commander';
import { checkTicket, DEFAULT_MAX_HOURS, issueTicket, showTicket } from '../commands/ticket.ts';
import { addOutputOptions, repeatable, wholeNumber } from './options.ts';
import type { Runner } from './runner.ts';

/** A hundred years. */
const MAX_HOURS = 876_000;

const STEPS = `
Tickets decide what a node may do in its network. To create a key for them:
  $ openssl genpkey -algorithm ed25519 -out tickets.pem
  $ openssl pkey -in tickets.pem -pubout -out tickets.pub.pem      for the nodes that check`;

/** Adds the commands for tickets that contain a JSON Web Token. */
export function addTicketCommands(program: Command, run: Runner): void {
  const ticket = program
    .command('ticket')
    .description('Issue and check the tickets of nodes: issue, show, check')
    .addHelpText('after', STEPS);
  const issued = ticket
    .command('issue')
    .description('Print a ticket for a node')
    .argument('<peer>', 'peer id of the node')
    .option('--hours <hours>', 'lifetime', wholeNumber(1, MAX_HOURS), 1)
    .addOption(repeatable('--claim <name=value>', 'further claim; repeatable'))
    .action((peer: string, options: Parameters<typeof issueTicket>[1], self: Command) =>
      run(self, (context) => issueTicket(context, { ...options, peer })),
    );
  addOutputOptions(addKey(issued));
  const shown = ticket
    .command('show')
    .description('Print the content of a ticket')
    .argument('<file>', 'file with the ticket')
    .action((file: string, _: object, self: Command) =>
      run(self, (context) => showTicket(context, { file })),
    );
  addOutputOptions(shown);
  const checked = ticket
    .command('check')
    .description('Check a ticket, and name the check that fails')
    .argument('<file>', 'file with the ticket')
    .requiredOption('--peer <peer>', 'peer id of the node that carries it')
    .option('--max-hours <hours>', 'longest lifetime that is accepted', wholeNumber(1), DEFAULT_MAX_HOURS)
    .action((file: string, options: Parameters<typeof checkTicket>[1], self: Command) =>
      run(self, (context) => checkTicket(context, { ...options, file })),
    );
  addOutputOptions(addKey(checked));
}

function addKey(command: Command): Command {
  return command
    .option('-n, --network <name>', 'network in which the ticket is valid (default: the name in the invite)')
    .option('-i, --invite <file>', 'invite to this network')
    .requiredOption('--signing-key <file>', 'key of the issuer, in PEM form')
    .option('--issuer <name>', 'name of the issuer (iss)');
}
