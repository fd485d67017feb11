import { listTicketRules } from '@mosaik/discovery';
import {
  checkedPredicate,
  InvalidArgumentError,
  requireInteger,
  requireKnownOptions,
  requireSwitches,
} from '@mosaik/primitives';
import type { StreamDefinition } from '@mosaik/streams';
import type { LogStore, Retention } from '../log/log-storage.ts';
import type { RetainOptions } from './retained.ts';
import type { RetainSettings } from './retained-node.ts';

/** Maximum value of `replicas`: this node and the mirrors that a replay would ask. */
const MACHINES_MAX = 256;

/**
 * Applies the defaults.
 *
 * @throws {InvalidArgumentError} when an option is out of range, missing or does not exist.
 */
export function retainSettings(
  { name, consumersNeed }: Pick<StreamDefinition<never, unknown>, 'name' | 'consumersNeed'>,
  options: RetainOptions,
): RetainSettings {
  const { storage, retention = {}, acceptIf, mirror = false } = options;
  requireSwitches({ mirror, own: options.own });
  const isOwn = options.own ?? !mirror;
  if (typeof storage?.openOwn !== 'function')
    throw new InvalidArgumentError('storage', 'must be a storage for streams', storage ?? 'nothing', {
      remedy: 'Pass memory(), or sqlite(path)',
    });
  const replicas = checkedReplicas(options.replicas, storage);
  if (!isOwn && replicas > 1)
    throw new InvalidArgumentError('replicas', 'must be 1 on a node that only mirrors', replicas, {
      remedy: 'Set it on the producer, or set own to true',
    });
  if (!isOwn && !mirror)
    throw new InvalidArgumentError(
      'own',
      'must be true unless mirror is true',
      'false for both, which would store nothing',
    );
  const settings = {
    storage,
    name: options.name ?? name,
    retention: checkedRetention(retention),
    acceptIf: checkedPredicate('acceptIf', acceptIf) ?? (() => true),
    ticketRules: listTicketRules('ticketRules', consumersNeed, options.ticketRules),
    isMirror: mirror,
    isOwn,
    replicas,
  };
  requireKnownOptions(options, { ...settings, mirror, own: isOwn });
  return settings;
}

function checkedReplicas(replicas: number | undefined, { durability }: LogStore): number {
  if (replicas === undefined) return 1;
  requireInteger('replicas', 1, replicas, MACHINES_MAX);
  if (replicas > 1 && durability !== 'fsync')
    throw new InvalidArgumentError('replicas', 'must be 1 with a storage in memory', replicas, {
      remedy: 'Pass sqlite(path) as storage',
    });
  return replicas;
}

/** Validates the limits and omits infinite ones. */
function checkedRetention(retention: Retention): Retention {
  const { maxItems, maxBytes, maxAgeMs } = retention;
  requireKnownOptions(retention, { maxItems, maxBytes, maxAgeMs }, 'retention');
  const limits = Object.entries({ maxItems, maxBytes, maxAgeMs }).filter(
    ([, value]) => value !== undefined && value !== Number.POSITIVE_INFINITY,
  );
  for (const [limit, value] of limits) requireInteger(`retention.${limit}`, 1, value as number);
  return Object.fromEntries(limits);
}
