import { InvalidArgumentError } from '@mosaik/primitives';
import type { CollectionKind, Limits } from '../state/command.ts';
import type { JobRules } from '../state/jobs/job.ts';

/** Options of a job queue that contain its rules. */
const JOB_OPTIONS: Readonly<Record<keyof JobRules, string>> = {
  keepCompleted: 'retention.completed.maxItems',
  keepCompletedMs: 'retention.completed.maxAgeMs',
  keepFailed: 'retention.failed.maxItems',
  keepFailedMs: 'retention.failed.maxAgeMs',
  maxStalls: 'maxStalls',
  keyConcurrency: 'perKey.concurrency',
  keyStarts: 'perKey.starts',
  keyPeriodMs: 'perKey.periodMs',
};
const JOB_RULES = Object.keys(JOB_OPTIONS) as readonly (keyof JobRules)[];

/** @throws {InvalidArgumentError} when a part of a space has another kind on other nodes. */
export function requireSameKind(name: string, known: CollectionKind | undefined, own: CollectionKind): void {
  if (known === undefined || known === own) return;
  throw new InvalidArgumentError(`"${name}"`, `must be a ${known}, as on other nodes`, own, {
    remedy: 'Use the same kind on all nodes, or another name',
  });
}

/** @throws {InvalidArgumentError} when a definition is outdated, or has other options than the collection under the same version. */
export function requireSameLimits(known: Limits | undefined, own: Limits): void {
  if (known === undefined || known.version < own.version) return;
  if (known.version > own.version)
    throw new InvalidArgumentError('version', `must be ${known.version}, as on other nodes`, own.version, {
      remedy: 'Update the definition of the collection in this program',
    });
  if (isSame(known, own)) return;
  const expected = optionsOf(known);
  for (const [option, value] of optionsOf(own)) {
    const wanted = expected.get(option);
    if (value === wanted) continue;
    throw new InvalidArgumentError(option, `must be ${shown(wanted)}, as on other nodes`, shown(value), {
      remedy: `Use the same options on all nodes. To change them, raise \`version\` in the definition to ${own.version + 1}`,
    });
  }
}

/** Must be fast, because the creation of a large space compares all limits before each command. */
function isSame(known: Limits, own: Limits): boolean {
  return (
    known.maxEntries === own.maxEntries &&
    known.maxBytes === own.maxBytes &&
    known.whenFull === own.whenFull &&
    JOB_RULES.every((rule) => known.jobs?.[rule] === own.jobs?.[rule])
  );
}

/** Returns the options by the names that they have in a definition. */
function optionsOf({ maxEntries, maxBytes, whenFull, jobs }: Limits): Map<string, unknown> {
  const rules = JOB_RULES.map((rule) => [JOB_OPTIONS[rule], jobs?.[rule]] as const);
  return new Map<string, unknown>([...Object.entries({ maxEntries, maxBytes, whenFull }), ...rules]);
}

/** Replaces the internal value of options without a limit for a message. */
function shown(value: unknown): unknown {
  return value === Number.MAX_SAFE_INTEGER ? 'left out' : value;
}
