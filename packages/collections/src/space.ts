import type { Durability, GroupKey } from '@mosaik/groups';
import {
  type GroupId,
  InvalidArgumentError,
  requireKnownOptions,
  type WaitOptions,
} from '@mosaik/primitives';
import type { CloseCollectionOptions, Collection, CollectionReason } from './collection.ts';
import type { CollectionDefinition, CollectionRights, ReaderDefinition } from './definition.ts';
import type { WriteResult } from './kinds/results.ts';
import type { Version } from './version.ts';

/** The definitions of the collections in a space, by property name. */
export type SpaceParts = Readonly<Record<string, CollectionDefinition<object, object, unknown>>>;

/** Definition of several collections that share one group. A transaction can change them atomically. */
export interface SpaceDefinition<Parts extends SpaceParts> {
  readonly name: string;
  readonly parts: Parts;
  readonly rights: CollectionRights;
}

/** Handles of the collections in a space. Each can also be used without a transaction. */
export type SpaceHandles<Parts extends SpaceParts> = {
  readonly [Name in keyof Parts]: Parts[Name] extends CollectionDefinition<
    infer Reads,
    infer Writes,
    infer Change
  >
    ? Collection<Reads, Change> & Reads & Writes
    : never;
};

/** Write methods of a collection inside a transaction. All writes take effect together when the transaction is applied. */
type TransactionWrites<Writes> = {
  readonly [Name in keyof Writes]: Writes[Name] extends (...options: infer Options) => unknown
    ? (...options: Options) => void
    : never;
};

/** The collections of a space, as a transaction reads and writes them. */
export type Transaction<Parts extends SpaceParts> = {
  readonly [Name in keyof Parts]: Parts[Name] extends CollectionDefinition<infer Reads, infer Writes, unknown>
    ? Reads & TransactionWrites<Writes>
    : never;
};

export interface SpaceMembers<Parts extends SpaceParts> extends AsyncDisposable {
  readonly id: GroupId;
  readonly durability: Durability;
  /** Version of the state that reads show. */
  readonly version: Version | undefined;
  /**
   * Runs a synchronous function on one version of the state, and applies all of its writes atomically. If any data that the function has read
   * changes in the meantime, the function runs again. Resolves with its return value. If it writes nothing or throws, it has seen every write that was
   * acknowledged before the call. This needs a quorum, too.
   *
   * @throws {CommandRejectedError} when one of the writes is rejected.
   * @throws {InvalidArgumentError} when the function is asynchronous, or uses the space instead of its parameter.
   */
  transact<Value>(
    change: (transaction: Transaction<Parts>) => Value,
    options?: WaitOptions,
  ): Promise<WriteResult & { readonly value: Value }>;
  /** Resolves when reads show every write that was acknowledged to any node before the call. */
  fresh(options?: WaitOptions): Promise<void>;
  /** Explains whether the space works, and if not, why. */
  why(): CollectionReason;
  /** See {@link Collection.recover}. */
  recover(key?: GroupKey | Uint8Array | string): Promise<void>;
  /** See {@link Collection.close}. */
  close(options?: CloseCollectionOptions): Promise<void>;
}

/** A space that is opened on this node. */
export type Space<Parts extends SpaceParts> = SpaceHandles<Parts> & SpaceMembers<Parts>;

/** A space that is opened for reading on this node. */
export type ReaderSpace<Parts extends SpaceParts> = {
  readonly [Name in keyof Parts]: Parts[Name] extends ReaderDefinition<infer Reads, infer Change>
    ? Collection<Reads, Change> & Reads
    : never;
} & Omit<SpaceMembers<Parts>, 'transact'>;

/** Kinds without values, which have no versions. */
export const WITHOUT_VALUES: readonly string[] = ['lock', 'leader'];

const RESERVED = ['id', 'durability', 'version', 'transact', 'fresh', 'why', 'recover', 'close', 'then'];

/**
 * Defines collections that share one group, so that a transaction can change them together.
 *
 * The group identifies each collection by the name in its definition. Nodes may use different property names, or open only some of them.
 *
 * @example
 * const Shop = space('shop', { stock: map<number>('stock'), orders: list<Order>('orders') });
 *
 * @throws {InvalidArgumentError} when two parts have the same name, a part uses a reserved name or needs tickets of its own, or an option does
 *   not exist.
 */
export function space<Parts extends SpaceParts>(
  name: string,
  parts: Parts,
  rights: CollectionRights = {},
): SpaceDefinition<Parts> {
  const { readersNeed, writersNeed } = rights;
  requireKnownOptions(rights, { readersNeed, writersNeed });
  const names = new Set<string>();
  for (const [property, part] of Object.entries(parts)) {
    if (RESERVED.includes(property))
      throw new InvalidArgumentError('parts', `must not use the names ${RESERVED.join(', ')}`, property);
    if (names.has(part.name))
      throw new InvalidArgumentError('parts', 'must be definitions with different names', part.name);
    if ((part.rights.readersNeed ?? part.rights.writersNeed) !== undefined)
      throw new InvalidArgumentError('parts', 'must not need tickets of their own', property, {
        remedy: 'Pass readersNeed and writersNeed to space(), because all parts share one group',
      });
    names.add(part.name);
  }
  if (names.size === 0) throw new InvalidArgumentError('parts', 'must have at least one definition', parts);
  requireOneVersion(Object.values(parts));
  return { name, parts, rights };
}

/** The parts are converted together. @throws {InvalidArgumentError} when a part has a migration, and their versions differ. */
function requireOneVersion(parts: readonly SpaceParts[string][]): void {
  if (parts.every(({ kind }) => kind.convert === undefined)) return;
  const versions = parts
    .filter(({ kind }) => !WITHOUT_VALUES.includes(kind.type))
    .map(({ limits }) => limits.version);
  if (new Set(versions).size > 1)
    throw new InvalidArgumentError('parts', 'must have the same version if one has migrate', versions, {
      remedy: 'Raise the version of all parts together. migrate returns the values that have not changed',
    });
}
