import { InvalidArgumentError, MosaikError, requireKnownOptions, systemRuntime } from '@mosaik/primitives';
import {
  ALL_RECORDS,
  DatabaseError,
  IndexedDatabase,
  type IndexedDbOptions,
} from '@mosaik/primitives/indexed-db';

const KEY_BYTES = 32;

/** The key of a page cannot be read or stored, or another tab uses it. */
export class StoredKeyError extends MosaikError {
  override readonly name = 'StoredKeyError';

  constructor(key: string, cause: DatabaseError) {
    const isInUse = cause.reason === 'inUse';
    const problem = isInUse
      ? 'is in use by this or another tab. Close that tab, or use another name'
      : `cannot be read or stored: ${cause.message}`;
    super(isInUse ? 'ERR_KEY_IN_USE' : 'ERR_KEY_STORAGE', `the secret key "${key}" ${problem}`, { cause });
  }
}

/**
 * Returns a `secretKey` that stays the same when the page is loaded again. The first call creates it, and resolves when it is on disk. Unlike
 * `localStorage`, it therefore survives each crash that the data of {@link indexedDb} survives.
 *
 * The key is locked until the page is left, because two nodes must not use it at the same time. Call this once, and keep the result.
 *
 * @throws {StoredKeyError} when another tab uses the key for longer than `waitMs`, or the browser cannot store it.
 */
export async function storedSecretKey(name = 'default', options: IndexedDbOptions = {}): Promise<Uint8Array> {
  if (typeof name !== 'string') throw new InvalidArgumentError('name', 'must be a string', typeof name);
  const { waitMs } = options;
  requireKnownOptions(options, { waitMs });
  let database: IndexedDatabase | undefined;
  try {
    database = await IndexedDatabase.open(`mosaik-key ${name}`, { waitMs, version: 1 });
    const [stored] = await database.read(ALL_RECORDS);
    if (stored !== undefined) return stored[1] as Uint8Array;
    const key = systemRuntime.randomBytes(KEY_BYTES).slice();
    await database.writer().write({ put: [[['key'], key]] });
    return key;
  } catch (thrown) {
    database?.close();
    throw thrown instanceof DatabaseError ? new StoredKeyError(name, thrown) : thrown;
  }
}
