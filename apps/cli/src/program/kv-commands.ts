import type { Command } from 'commander';
import { map } from 'mosaik';
import { type KvServeOptions, kvServe } from '../commands/kv-serve.ts';
import { addActions, MAP_ACTIONS, withKeys } from './collection-commands.ts';
import { addNetworkOptions, wholeNumber } from './options.ts';
import type { Runner } from './runner.ts';

const EXAMPLES = `
Start three members on different machines, and use the map from any node:
  $ mosaik kv serve --founders 3 --file map.db --key node.key
  $ mosaik kv put colour green
  $ mosaik kv get colour

The map is a collection. Programs open it as map('default'), and mosaik map uses it by that name.`;

/** Adds commands for a map that needs no program: they keep it open themselves. */
export function addKvCommands(program: Command, run: Runner): void {
  const { get, set: put, delete: remove, show: list } = MAP_ACTIONS;
  const kv = addActions(
    program,
    run,
    { command: 'kv', title: 'key-value map', define: (name) => map<unknown>(name), option: '--map <name>' },
    { get, put, delete: remove, list },
  ).addHelpText('after', EXAMPLES);
  const command = withKeys(kv.command('serve'))
    .description('Keep the map open, with a copy on this machine; runs until Ctrl-C')
    .option('--map <name>', 'name of the map', 'default')
    .option('--file <file>', 'keep the copy on disk, in this file (default: in memory)')
    .option('--founders <number>', 'members that must be present to create the map', wholeNumber(1))
    .option('--for-good', 'give up the vote when stopped, because this member will not return')
    .action((options: KvServeOptions, self: Command) => run(self, (context) => kvServe(context, options)));
  addNetworkOptions(command);
}
