import { resolve } from 'node:path';
import {
  type Collection,
  type CollectionDefinition,
  type GroupKey,
  groupKey,
  type Network,
  type OpenCollectionOptions,
  space,
  TimeoutError,
  writeKey,
} from 'mosaik';
import { onAbort, withTimeout } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { Failure, usage } from '../failure.ts';
import { parseJson } from '../json.ts';
import { joinToInspect } from '../node/join.ts';
import { readSecret } from '../settings/secret.ts';

/** Selects a collection and the key to access it. */
export interface CollectionFlags {
  /** File with the write key. */
  readonly writeKey?: string;
  /** File with the read key, or with another key that all nodes of the collection share. */
  readonly collectionKey?: string;
  /** Name of the space that contains the collection. */
  readonly space?: string;
}

/** The exit code of a command. A function without a return statement succeeds. */
// biome-ignore lint/suspicious/noConfusingVoidType: the return type of such a function.
export type Outcome = ExitCode | void;

/** How a command uses its collection. */
export interface Use extends CollectionFlags {
  readonly isReader?: boolean | undefined;
  /** Whether the command may create the collection. Its data then ends with the last command that uses it. It votes unless a node has it on disk. */
  readonly mayCreate?: boolean | undefined;
}

/** Joins the network, opens a collection, and closes it after `body`. `open` returns a further handle, which closes with the node. */
export async function withCollection<Reads, Writes, Change>(
  context: Context,
  definition: CollectionDefinition<Reads, Writes, Change>,
  use: Use,
  body: (
    collection: Collection<Reads, Change> & Reads & Writes,
    open: () => Promise<Collection<unknown, unknown>>,
  ) => Promise<Outcome>,
): Promise<Outcome> {
  const { settings, io } = context;
  const key = keyOf(context, use);
  await using network = await joinToInspect(context);
  const what = `reading "${definition.name}"`;
  const limit = { what, timeoutMs: settings.timeoutMs, signal: io.interrupted };
  const role = use.isReader === true ? 'reader' : 'writer';
  const options = {
    key,
    role: role as 'writer',
    mustExist: use.mayCreate !== true,
    waitForState: false,
  };
  const part = definition as CollectionDefinition<object, object, Change>;
  const open = async (consensus?: OpenCollectionOptions['consensus']) =>
    use.space === undefined
      ? await network.collections.open(part, { ...options, consensus })
      : (await network.collections.open(space(use.space, { part }), { ...options, consensus })).part;
  await using collection = use.mayCreate === true ? await openOrCreate(network, open) : await open();
  if (use.mayCreate !== true) requireOpen(network, collection, { kind: definition.kind.type, ...use });
  try {
    await withTimeout(network.runtime, limit, (signal) => collection.fresh({ signal }));
  } catch (thrown) {
    const { text, remedy } = collection.why();
    throw thrown instanceof TimeoutError
      ? new Failure(
          ExitCode.TimedOut,
          `${definition.name} cannot be read${use.isReader === true ? '' : ', and was not changed'}: ${text}`,
          {
            hint: remedy,
            cause: thrown,
          },
        )
      : thrown;
  }
  return await body(collection as Collection<Reads, Change> & Reads & Writes, open);
}

/**
 * Runs a write, and closes its collection on Ctrl-C or if that is offline at the timeout. Closing lets a value that was removed still be printed.
 *
 * @throws {Failure} when the write has no result then.
 */
export async function untilWritten(
  { settings, io }: Context,
  collection: Collection<unknown, unknown>,
  write: () => Promise<Outcome>,
): Promise<Outcome> {
  let failure: Failure | undefined;
  const giveUp = (code: ExitCode, text: string): void => {
    failure ??= new Failure(code, text, { hint: 'the write may still take effect' });
    collection.close().catch(() => {});
  };
  const checking = setInterval(() => {
    if (collection.when().online().isMet) return;
    giveUp(ExitCode.TimedOut, `${collection.name} cannot be written: ${collection.why().text}`);
  }, settings.timeoutMs);
  const stop = onAbort(io.interrupted, () => giveUp(ExitCode.Interrupted, 'the write was interrupted'));
  try {
    return await write();
  } catch (thrown) {
    throw failure ?? thrown;
  } finally {
    clearInterval(checking);
    stop();
  }
}

/**
 * Opens a collection without a vote if a node has it on disk, because a killed command could cost that node its majority. A collection in memory
 * needs the vote when its programs restart.
 */
async function openOrCreate<Opened extends Collection<unknown, unknown>>(
  { discovery }: Network,
  open: (consensus?: OpenCollectionOptions['consensus']) => Promise<Opened>,
): Promise<Opened> {
  const collection = await open({ mayVote: false });
  if ([...discovery.catalog].some((peer) => peer.holdsOnDisk(collection.id))) return collection;
  await collection.close();
  return await open();
}

/** @throws {Failure} when no other node has the collection open. */
function requireOpen(
  { discovery }: Network,
  { id, name, why }: Collection<unknown, unknown>,
  { kind, space: outer }: { readonly kind: string } & CollectionFlags,
): void {
  if ([...discovery.catalog].some((peer) => peer.offers(id))) return;
  const { code, text, remedy } = why();
  if (code === 'otherKind') throw new Failure(ExitCode.Failed, text, { hint: remedy });
  if (code === 'otherGroup')
    throw new Failure(ExitCode.Failed, text, { hint: 'pass its key with --write-key or --collection-key' });
  if (outer !== undefined)
    throw new Failure(ExitCode.NotFound, `no node has the space "${outer}" open`, {
      hint: 'open it in a program',
    });
  throw new Failure(ExitCode.NotFound, `no node has "${name}" open`, {
    hint: `open it in a program${kind === 'map' ? `, or with: mosaik kv serve --map ${name}` : ''}. If it is in a space, add --space <name>`,
  });
}

export function keyOf(
  { io, console }: Context,
  { writeKey: writers, collectionKey: shared }: CollectionFlags,
): GroupKey | undefined {
  const file = writers ?? shared;
  if (file === undefined) return undefined;
  if (writers !== undefined && shared !== undefined)
    throw usage('--write-key and --collection-key cannot be combined');
  const secret = readSecret(resolve(io.folder, file), {
    env: io.env,
    warn: (text) => console.warn(text),
  });
  return writers === undefined ? groupKey(secret) : writeKey(secret);
}

/** Parses a value as JSON with `--parse`. Otherwise returns the string, and prints a warning if it looks like JSON. */
export function parseValue(
  { console }: Context,
  text: string,
  { parse = false }: { readonly parse?: boolean },
): unknown {
  try {
    const value: unknown = parseJson(text);
    if (parse) return value;
    console.warn('the value looks like JSON, but is stored as a string; to store it as JSON, add --parse');
    return text;
  } catch (cause) {
    if (!parse) return text;
    throw usage(
      `the value is not JSON: ${(cause as Error).message}`,
      'without --parse, the value is stored as a string',
    );
  }
}
