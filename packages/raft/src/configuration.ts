import { invariant } from './invariant.ts';
import type { Configuration, MemberId } from './types.ts';

/** Configuration of a member that does not belong to a group yet. */
export const emptyConfiguration: Configuration = { voters: [], learners: [] };

/**
 * Encodes a configuration as the data of its entry: the JSON of `[voters, learners]` or `[voters, learners, seats]`, in
 * ASCII. ASCII needs no text encoder, which the language itself does not have. These entries are rare and small.
 */
export function encodeConfiguration(configuration: Configuration): Uint8Array {
  invariant(isWellFormed(configuration), 'a configuration must be sorted and without duplicates');
  const { voters, learners, seats } = configuration;
  const text = JSON.stringify(seats === undefined ? [voters, learners] : [voters, learners, seats]);
  const ascii = text.replaceAll(
    /[^ -~]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  // `Uint8Array.from` is several times slower with a string.
  return new Uint8Array(ascii.length).map((_, place) => ascii.charCodeAt(place));
}

/** Decodes the data of a configuration entry. Returns undefined if it is invalid. Also used to validate entries from peers. */
export function decodeConfiguration(data: Uint8Array): Configuration | undefined {
  let text = '';
  for (const byte of data) text += String.fromCharCode(byte);
  const parsed = parseJson(text);
  if (!Array.isArray(parsed) || parsed.length < 2 || parsed.length > 3) return undefined;
  const [voters, learners, seats] = parsed;
  if (!isListOfIds(voters) || !isListOfIds(learners)) return undefined;
  if (seats !== undefined && !Number.isSafeInteger(seats)) return undefined;
  const configuration: Configuration = { voters, learners, ...(seats === undefined ? {} : { seats }) };
  return isWellFormed(configuration) ? configuration : undefined;
}

/** Whether both lists are sorted, no member occurs twice, and `seats` is only set if it exceeds the number of voters. */
export function isWellFormed({ voters, learners, seats }: Configuration): boolean {
  const isSorted = isAscending(voters) && isAscending(learners);
  return (
    isSorted && !learners.some((id) => voters.includes(id)) && (seats === undefined || seats > voters.length)
  );
}

/** Number of voters that are in only one of the two configurations. */
export function votersChanged(a: Configuration, b: Configuration): number {
  const gone = a.voters.filter((id) => !b.voters.includes(id)).length;
  const come = b.voters.filter((id) => !a.voters.includes(id)).length;
  return gone + come;
}

/** All voters and learners, sorted. */
export function membersOf({ voters, learners }: Configuration): MemberId[] {
  return [...voters, ...learners].sort();
}

function isAscending(ids: readonly MemberId[]): boolean {
  return ids.every((id, place) => place === 0 || (ids[place - 1] as MemberId) < id);
}

function isListOfIds(value: unknown): value is MemberId[] {
  return Array.isArray(value) && value.every((id) => typeof id === 'string' && id.length > 0);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
