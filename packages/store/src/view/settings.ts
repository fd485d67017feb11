import { listTicketRules, type PeerInfo, type TicketRules } from '@mosaik/discovery';
import {
  checkedPredicate,
  InvalidArgumentError,
  requireKnownOptions,
  requireSynchronous,
  type StreamId,
  typeText,
} from '@mosaik/primitives';
import type { StreamDefinition } from '@mosaik/streams';
import type { LogStore } from '../log/log-storage.ts';
import { checkedMaxBusyMs } from '../replay/settings.ts';
import { canonicalCodec, inOneSlice, type SlicedCodec } from './state-codec.ts';
import type { ViewContext, ViewOptions } from './view.ts';

/** The options of a view with defaults applied. */
export interface ViewSettings<State, Out> {
  readonly name: string;
  readonly version: string;
  readonly initial: () => State;
  readonly apply: (state: State, datum: Out, context: ViewContext) => State;
  readonly snapshotEvery: number;
  readonly maxBusyMs: number;
  readonly storage: LogStore | undefined;
  readonly codec: SlicedCodec<State>;
  readonly acceptIf: (peer: PeerInfo) => boolean;
  /** Rules for the tickets of peers that fetch snapshots. */
  readonly ticketRules: readonly TicketRules[];
}

/**
 * Applies the defaults.
 *
 * @throws {InvalidArgumentError} when an option is out of range or does not exist.
 */
export function viewSettings<State, Out>(
  { consumersNeed }: Pick<StreamDefinition<never, unknown>, 'consumersNeed'>,
  options: ViewOptions<State, Out>,
): ViewSettings<State, Out> {
  const { name, version, snapshotEvery = 100_000, storage, codec, acceptIf } = options;
  for (const key of ['initial', 'apply'] as const)
    if (typeof options[key] !== 'function')
      throw new InvalidArgumentError(key, 'must be a function', typeText(options[key]));
  const [initial, apply] = [options.initial.bind(options), options.apply.bind(options)];
  if (typeof name !== 'string') throw new InvalidArgumentError('name', 'must be a string', name);
  if (name === '') throw new InvalidArgumentError('name', 'must not be an empty string', '""');
  if (typeof version !== 'number' && typeof version !== 'string')
    throw new InvalidArgumentError('version', 'must be a number or a string', version ?? 'nothing');
  if (!(snapshotEvery >= 1))
    throw new InvalidArgumentError('snapshotEvery', 'must be 1 or more', snapshotEvery);
  const settings = {
    name,
    version: String(version),
    initial: () => requireSynchronous('initial', initial()),
    apply: checkedApply({ initial, apply }),
    snapshotEvery,
    maxBusyMs: checkedMaxBusyMs(options.maxBusyMs),
    storage,
    codec: codec ? inOneSlice(codec) : canonicalCodec(initial),
    acceptIf: checkedPredicate('acceptIf', acceptIf) ?? (() => true),
    ticketRules: listTicketRules('ticketRules', consumersNeed, options.ticketRules),
  };
  requireKnownOptions(options, { ...settings, signal: options.signal });
  return settings;
}

/** Without this check, a missing `return` would reset the state, and other nodes would get it in snapshots. */
function checkedApply<State, Out>({
  initial,
  apply,
}: Pick<ViewOptions<State, Out>, 'initial' | 'apply'>): typeof apply {
  return (state, datum, context) => {
    const next = requireSynchronous('apply', apply(state, datum, context));
    if (next !== undefined || initial() === undefined) return next;
    throw new InvalidArgumentError('apply', 'must return the state', next, {
      remedy: 'Return it for each datum, also if it was changed in place or not at all',
    });
  };
}

/** @throws {InvalidArgumentError} when another version of a view is open in the same storage. Each would overwrite the snapshot of the other. */
export function requireOwnSlot(
  open: Iterable<{ readonly settings: Slot; readonly cursor: { readonly stream: StreamId } }>,
  stream: StreamId,
  { name, storage }: Slot,
): void {
  if (storage === undefined) return;
  for (const other of open)
    if (other.settings.storage === storage && other.settings.name === name && other.cursor.stream === stream)
      throw new InvalidArgumentError(
        'storage',
        `must have only one open version of the view "${name}"`,
        'two',
        {
          remedy: 'Close the other version first, or give this one another storage',
        },
      );
}

type Slot = Pick<ViewSettings<unknown, never>, 'name' | 'storage'>;
