import type { Command, Option } from 'commander';
import { type Collection, type CollectionDefinition, list, map, priorityQueue, set } from 'mosaik';
import type { MapChange, MapReads, MapWrites } from 'mosaik/collections';
import {
  type CollectionFlags,
  type Outcome,
  parseValue,
  untilWritten,
  withCollection,
} from '../commands/collections.ts';
import { watch } from '../commands/watch.ts';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { fieldText, valueText } from '../output/format.ts';
import { addNetworkOptions, anyNumber } from './options.ts';
import type { Runner } from './runner.ts';

const noteOn = (kind: string): string => `
The ${kind} must be open in a running program: node.${kind === 'job queue' ? 'queues' : 'collections'}.open(…). A write is acknowledged
when a majority of its writers has it.`;

export interface ActionFlags extends CollectionFlags {
  readonly parse?: boolean;
  /** The argument `<value>`. */
  readonly value?: unknown;
  /** Name of the collection, if an option gives it. */
  readonly map?: string;
}

/** A command on an open collection. */
interface Action<Handle> {
  readonly args?: string;
  /** Options of the command. */
  readonly options?: readonly Option[];
  readonly description: string;
  readonly isReader?: boolean;
  run(
    collection: Handle,
    args: readonly string[],
    context: Context,
    flags: ActionFlags & { readonly open: () => Promise<Collection<unknown, unknown>> },
  ): Promise<Outcome>;
}

type HandleOf<Reads, Writes, Change> = Collection<Reads, Change> & Reads & Writes;

type MapHandle = HandleOf<MapReads<string, unknown>, MapWrites<string, unknown>, MapChange<string, unknown>>;

export const MAP_ACTIONS: Readonly<Record<'get' | 'set' | 'delete' | 'show', Action<MapHandle>>> = {
  get: {
    args: '<key>',
    description: 'Print the value of a key; exits with 3 if it does not exist',
    isReader: true,
    async run(values, [key = ''], { console }) {
      if (!values.has(key)) return ExitCode.NotFound;
      const value = values.get(key);
      return void (await console.show({ key, value }, () => valueText(value)));
    },
  },
  set: {
    args: '<key> <value>',
    description: 'Set a key',
    run: async (values, [key = ''], _, { value }) => void (await values.set(key, value)),
  },
  delete: {
    args: '<key>',
    description: 'Delete a key; exits with 3 if it does not exist',
    run: async (values, [key = '']) => ((await values.delete(key)).done ? ExitCode.Ok : ExitCode.NotFound),
  },
  show: {
    args: '[prefix]',
    description: 'Print all keys with this prefix, and their values',
    isReader: true,
    async run(values, [prefix], { console }) {
      for (const [key, value] of values.entries({ prefix }))
        await console.show({ key, value }, () => [key, value].map(fieldText).join('\t'));
    },
  },
};

/** Adds the commands that use replicated collections. */
export function addCollectionCommands(program: Command, run: Runner): void {
  addMap(program, run);
  addSet(program, run);
  addList(program, run);
  addPriorityQueue(program, run);
}

function addMap(program: Command, run: Runner): void {
  addActions(
    program,
    run,
    { command: 'map', title: 'map', define: (name) => map<unknown>(name) },
    MAP_ACTIONS,
  );
}

function addSet(program: Command, run: Runner): void {
  addActions(
    program,
    run,
    { command: 'set', title: 'set', define: (name) => set<unknown>(name) },
    {
      add: {
        args: '<value>',
        description: 'Add a value',
        run: async (values, _args, _, { value }) => void (await values.add(value)),
      },
      delete: {
        args: '<value>',
        description: 'Delete a value; exits with 3 if it does not exist',
        run: async (values, _args, _, { value }) =>
          (await values.delete(value)).deleted ? ExitCode.Ok : ExitCode.NotFound,
      },
      show: {
        description: 'Print all values',
        isReader: true,
        run: (values, _, context) => printAll(values, context),
      },
    },
  );
}

function addList(program: Command, run: Runner): void {
  addActions(
    program,
    run,
    { command: 'list', title: 'list', define: (name) => list<unknown>(name) },
    {
      push: {
        args: '<value>',
        description: 'Append a value',
        run: async (values, _args, _, { value }) => void (await values.push(value)),
      },
      shift: {
        description: 'Remove the first value and print it; exits with 3 if the list is empty',
        async run(values, _, { console }) {
          const { value } = await values.shift();
          if (value === undefined) return ExitCode.NotFound;
          return await showRemoved(console, value, value);
        },
      },
      show: {
        description: 'Print all values',
        isReader: true,
        run: (values, _, context) => printAll(values, context),
      },
    },
  );
}

function addPriorityQueue(program: Command, run: Runner): void {
  addActions(
    program,
    run,
    { command: 'priority-queue', title: 'priority queue', define: (name) => priorityQueue<unknown>(name) },
    {
      put: {
        args: '<key> <priority> <value>',
        description: 'Add an entry, or replace the one with this key; the priority is a number',
        async run(entries, [key = '', priority], _, { value }) {
          await entries.put(key, Number(priority), value);
        },
      },
      take: {
        description:
          'Remove the entry with the lowest priority and print it; exits with 3 if the queue is empty',
        async run(entries, _, { console }) {
          const [entry] = (await entries.takeMin()).entries;
          if (entry === undefined) return ExitCode.NotFound;
          const { key, priority, value } = entry;
          return await showRemoved(console, { key, priority, value }, value);
        },
      },
      show: {
        description: 'Print all entries, the lowest priority first',
        isReader: true,
        async run(entries, _, { console }) {
          for (const entry of entries)
            await console.show(entry, () =>
              [entry.priority, entry.key, entry.value].map(fieldText).join('\t'),
            );
        },
      },
    },
  );
}

/** Prints a value that no longer exists in its collection. If standard output fails, prints it to standard error. */
async function showRemoved(console: Context['console'], entry: unknown, value: unknown): Promise<ExitCode> {
  try {
    await console.show(entry, () => valueText(value));
    return ExitCode.Ok;
  } catch {
    console.error(`standard output has failed, and this value was removed: ${valueText(value)}`);
    return ExitCode.Failed;
  }
}

async function printAll(values: Iterable<unknown>, { console }: Context): Promise<void> {
  for (const value of values) await console.show(value, () => valueText(value));
}

/** Adds the commands of one kind of collection, and `watch`, which all kinds have. */
export function addActions<Reads, Writes, Change>(
  program: Command,
  run: Runner,
  kind: {
    readonly command: string;
    readonly title: string;
    readonly define: (name: string) => CollectionDefinition<Reads, Writes, Change>;
    /** The option that names the collection. Default: the first argument names it. */
    readonly option?: string;
  },
  actions: Readonly<Record<string, Action<HandleOf<Reads, Writes, Change>>>>,
): Command {
  const all: typeof actions = {
    ...actions,
    watch: {
      description: 'Print each change as it happens; runs until Ctrl-C',
      isReader: true,
      run: (collection, _, context, { open }) => watch(context, collection, open),
    },
  };
  const group = program
    .command(kind.command)
    .description(`Use a replicated ${kind.title}: ${Object.keys(all).join(', ')}`)
    .addHelpText('after', noteOn(kind.title));
  for (const [name, { args = '', description, isReader, options = [], run: act }] of Object.entries(all)) {
    const place = kind.option === undefined ? `<${kind.command}> ` : '';
    const command = withKeys(group.command(`${name} ${place}${args}`.trim())).description(description);
    if (kind.option !== undefined) command.option(kind.option, `name of the ${kind.title}`, 'default');
    command.option('--space <name>', spaceOf(kind.title));
    if (args.includes('<value>'))
      command.option('--parse', 'parse the value as JSON (default: it is a string)');
    for (const option of options) command.addOption(option);
    for (const argument of command.registeredArguments)
      if (argument.name() === 'priority') argument.argParser(anyNumber);
    command.action((...given: unknown[]) => {
      const [flags, self] = given.slice(-2) as [ActionFlags, Command];
      const [collection = '', ...words] = [
        ...(flags.map === undefined ? [] : [flags.map]),
        ...given.slice(0, -2),
      ] as string[];
      return run(self, async (context) => {
        // Reports a malformed value before joining the network.
        const value = args.includes('<value>') ? parseValue(context, words.at(-1) ?? '', flags) : undefined;
        return await withCollection(
          context,
          kind.define(collection),
          { ...flags, isReader },
          (opened, open) => {
            const work = () => act(opened, words, context, { ...flags, value, open });
            return isReader === true ? work() : untilWritten(context, opened, work);
          },
        );
      });
    });
    addNetworkOptions(command);
  }
  return group;
}

export const spaceOf = (kind: string): string => `space that contains the ${kind} (default: none)`;

export function withKeys(command: Command): Command {
  return command
    .option('--write-key <file>', 'file with the write key of the collection (default: none)')
    .option(
      '--collection-key <file>',
      'file with its read key, or a key that all its nodes share (default: none)',
    );
}
