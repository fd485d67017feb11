import {
  type BackoffOptions,
  checkedBackoff,
  InvalidArgumentError,
  requireAtLeast,
  requireInteger,
  requireKnownOptions,
  type StreamId,
} from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import { type Cursor, checkCursor } from './cursor.ts';
import type { ReplayOptions } from './replay.ts';

/** Where each log begins. */
export type Begin =
  | { readonly kind: 'start' | 'end' }
  | { readonly kind: 'offset'; readonly offset: Sequence }
  | { readonly kind: 'since'; readonly sinceMs: number }
  | { readonly kind: 'cursor'; readonly cursor: Cursor };

/** The options of a replay with defaults applied. */
export interface ReplaySettings {
  readonly begin: Begin;
  readonly backoff: BackoffOptions;
  readonly maxBuffer: number;
  readonly minReplicas: number;
  readonly maxBusyMs: number;
}

/**
 * Applies the defaults.
 *
 * @throws {InvalidArgumentError} when an option is out of range or does not exist.
 * @throws {CursorError} when the cursor is invalid.
 */
export function replaySettings(stream: StreamId, options: ReplayOptions): ReplaySettings {
  const { from = 'start', signal } = options;
  const settings = {
    begin: beginOf(stream, from),
    backoff: checkedBackoff(options.backoff ?? { baseMs: 100, maxMs: 5_000 }),
    maxBuffer: requireAtLeast('maxBuffer', 1, options.maxBuffer ?? 4 * 1024 * 1024),
    minReplicas: requireAtLeast('minReplicas', 1, options.minReplicas ?? 1),
    maxBusyMs: checkedMaxBusyMs(options.maxBusyMs),
  };
  requireKnownOptions(options, { ...settings, from, signal });
  return settings;
}

/** Validates the option `maxBusyMs` of a replay or view, and applies its default. */
export function checkedMaxBusyMs(maxBusyMs: number | undefined): number {
  return requireAtLeast('maxBusyMs', 0, maxBusyMs ?? Number.POSITIVE_INFINITY);
}

function beginOf(stream: StreamId, from: NonNullable<ReplayOptions['from']>): Begin {
  if (from === 'start' || from === 'end') return { kind: from };
  if (typeof from !== 'object' || from === null)
    throw new InvalidArgumentError('from', "must be 'start', 'end', { offset }, { since } or a cursor", from);
  if ('offset' in from) return { kind: 'offset', offset: requireInteger('from.offset', 0, from.offset) };
  if ('since' in from)
    return { kind: 'since', sinceMs: requireInteger('from.since', 0, Math.ceil(Number(from.since))) };
  return { kind: 'cursor', cursor: checkCursor(from, stream) };
}
