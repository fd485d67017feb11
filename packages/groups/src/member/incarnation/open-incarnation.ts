import { createLog } from '@mosaik/primitives';
import type { Preference } from '@mosaik/raft';
import { memory, type Storage, StorageDamagedError } from '@mosaik/raft-log';
import { type MemberOptions, neverVotes } from '../options.ts';
import type { IncarnationHost } from './incarnation-host.ts';
import { type DamagedLog, LogIncarnation } from './log-incarnation.ts';
import { openLog } from './log-recovery.ts';

const log = createLog('groups:corruption');

interface IncarnationOpening {
  readonly host: IncarnationHost;
  readonly options: MemberOptions;
  /** Damage that was found while the log was in use. */
  readonly damaged: DamagedLog | undefined;
  /** Called with the new incarnation before it does anything. */
  readonly onBegun: (incarnation: LogIncarnation) => void;
}

interface IncarnationStart {
  readonly storage: Storage;
  /** Default: the preference of the state machine. */
  readonly preference?: Preference | undefined;
  readonly damaged?: DamagedLog | undefined;
}

/**
 * Opens the log of a member and restores what is in it.
 *
 * A damaged log stays in place until the other members are known to be a majority without it, see {@link Corruption.resolve}. Until then
 * this node is an observer with a log in memory. An observer can neither found the group again nor cast a vote that contradicts one in the
 * damaged log.
 *
 * @throws {StorageError} when the log cannot be opened. The log is closed.
 */
export async function openIncarnation(opening: IncarnationOpening): Promise<LogIncarnation> {
  const { storage } = opening.options;
  if (opening.damaged !== undefined) return await openWithout(opening, opening.damaged);
  try {
    const preference = neverVotes(opening.options) ? 'observer' : undefined;
    return await openOnce(opening, { storage, preference });
  } catch (thrown) {
    if (!(thrown instanceof StorageDamagedError)) throw thrown;
    return await openWithout(opening, { damage: thrown, foundAtMs: opening.host.runtime.now() });
  }
}

/** Opens a log in memory while the damaged one stays in place. */
async function openWithout(opening: IncarnationOpening, damaged: DamagedLog): Promise<LogIncarnation> {
  const { message } = damaged.damage;
  log.alert('%s; it is replaced as soon as the other members are a majority without it', message);
  return await openOnce(opening, { storage: memory(), preference: 'observer', damaged });
}

async function openOnce(
  { host, options, onBegun }: IncarnationOpening,
  { storage, preference, damaged }: IncarnationStart,
): Promise<LogIncarnation> {
  const { id, self } = options;
  const isReader = options.writers.keys?.maySign === false;
  const { opened, stored } = await openLog({
    storage,
    group: id,
    peer: self,
    runtime: host.runtime,
    isReader,
  });
  let incarnation: LogIncarnation | undefined;
  try {
    incarnation = new LogIncarnation(host, opened, { preference, damaged });
    onBegun(incarnation);
    await incarnation.recover(stored);
    return incarnation;
  } catch (thrown) {
    await (incarnation ?? opened.log).close();
    throw thrown;
  }
}
