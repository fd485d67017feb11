import type { Runtime } from '@mosaik/primitives';
import type { MemberId } from '@mosaik/raft';
import type { GroupMessage, RequestCount } from '../wire/messages.ts';

/** When a leader transfers its leadership to a voter that is closer to the members that send commands. Tests use other values. */
export interface PlacementRules {
  /** Minimum time between two surveys, in ms. */
  readonly surveyEveryMs: number;
  /** Number of successive surveys in which the same voter has to be clearly faster. */
  readonly surveys: number;
  /** Minimum time that a request must gain, in ms. Below it, a leader does not even ask. */
  readonly minGainMs: number;
}

export const defaultPlacementRules: PlacementRules = { surveyEveryMs: 10_000, surveys: 6, minGainMs: 10 };

/** A survey without this number of requests would not be representative. */
const REQUESTS_MIN = 10;
/** Number of members that a survey considers, those with most requests. */
const SENDERS_MAX = 16;
/** Maximum number of members whose requests are counted. */
const COUNTED_MAX = 4_096;
/** A voter is clearly faster if requests take at most this share of the leader's time. Measured round trips vary by less. */
const FASTER_SHARE = 0.8;
/** Share of `surveyEveryMs` after which the answers are evaluated. Later ones are ignored. */
const ANSWER_SHARE = 0.2;

interface PlacementOptions {
  readonly runtime: Pick<Runtime, 'now'>;
  readonly self: MemberId;
  readonly voters: () => readonly MemberId[];
  /** The measured round trip to a member, in ms. Undefined if this member is not connected with it. */
  readonly rttMs: (member: MemberId) => number | undefined;
  readonly send: (to: MemberId, message: GroupMessage) => void;
  readonly rules: PlacementRules;
}

/**
 * Finds the voter from which a group answers fastest. A request takes a round trip from its sender to the leader, and one from the leader to
 * the nearest majority. No member knows the round trips between the others. So a leader counts the requests of each member, and asks the
 * voters how long these requests would take if they led.
 */
export class LeaderPlacement {
  readonly #options: PlacementOptions;
  /** Number of requests of each member since the last survey. */
  readonly #requests = new Map<MemberId, number>();
  #surveyedAtMs: number;
  /** The answers to the current survey, in ms, and the leader's own time. */
  #survey: { readonly ownMs: number; readonly answers: Map<MemberId, number> } | undefined;
  /** The voters that were clearly faster in the last survey, and in how many successive ones. */
  #faster: ReadonlyMap<MemberId, number> = new Map();

  constructor(options: PlacementOptions) {
    this.#options = options;
    this.#surveyedAtMs = options.runtime.now();
  }

  /** Whether a survey is in progress. */
  get isSurveying(): boolean {
    return this.#survey !== undefined;
  }

  /** Called when this member starts to lead. */
  begin(): void {
    this.#requests.clear();
    this.#survey = undefined;
    this.#faster = new Map();
    this.#surveyedAtMs = this.#options.runtime.now();
  }

  /** Counts a request that a member has sent to this leader: commands that travel together, or a strong read. */
  requested(from: MemberId): void {
    // No survey clears the counts while members keep changing.
    if (this.#requests.size >= COUNTED_MAX) this.#requests.clear();
    this.#requests.set(from, (this.#requests.get(from) ?? 0) + 1);
  }

  /** Has to be called regularly while this member leads. Returns the voter that should lead instead, if there is one. */
  review(): MemberId | undefined {
    const { runtime, rules } = this.#options;
    const sinceMs = runtime.now() - this.#surveyedAtMs;
    if (this.#survey !== undefined)
      return sinceMs < ANSWER_SHARE * rules.surveyEveryMs ? undefined : this.#evaluate(this.#survey);
    if (sinceMs >= rules.surveyEveryMs) this.#ask();
    return undefined;
  }

  /** Answers the question of a leader. This member cannot replace it if it is not connected with all senders. */
  asked(leader: MemberId, requests: readonly RequestCount[]): void {
    const latencyMs = Math.round(this.#latencyMs(requests));
    if (Number.isSafeInteger(latencyMs)) this.#options.send(leader, { kind: 'latency', latencyMs });
  }

  answered(voter: MemberId, latencyMs: number): void {
    this.#survey?.answers.set(voter, latencyMs);
  }

  #ask(): void {
    const { runtime, self, voters, rttMs, send, rules } = this.#options;
    for (const from of this.#requests.keys())
      if (from !== self && rttMs(from) === undefined) this.#requests.delete(from);
    const known = [...this.#requests];
    if (known.reduce((sum, [, count]) => sum + count, 0) < REQUESTS_MIN) return;
    this.#requests.clear();
    this.#surveyedAtMs = runtime.now();
    const busiest = known.sort((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1)).slice(0, SENDERS_MAX);
    const requests = busiest.map(([from, count]) => ({ from, count }));
    const ownMs = this.#latencyMs(requests);
    if (ownMs < rules.minGainMs || ownMs === Number.POSITIVE_INFINITY) return;
    this.#survey = { ownMs, answers: new Map() };
    for (const voter of voters()) if (voter !== self) send(voter, { kind: 'latencyAsk', requests });
  }

  #evaluate({
    ownMs,
    answers,
  }: {
    ownMs: number;
    answers: ReadonlyMap<MemberId, number>;
  }): MemberId | undefined {
    const { surveys, minGainMs } = this.#options.rules;
    const faster = [...answers]
      .filter(([, ms]) => ms <= FASTER_SHARE * ownMs && ms <= ownMs - minGainMs)
      .sort((a, b) => a[1] - b[1] || (a[0] < b[0] ? -1 : 1))
      .map(([voter]) => [voter, (this.#faster.get(voter) ?? 0) + 1] as const);
    this.#survey = undefined;
    this.#faster = new Map(faster);
    // Only the fastest voter counts. Otherwise one with a head start would lead, and pass the leadership on a few surveys later.
    const [fastest, count = 0] = faster[0] ?? [];
    return count >= surveys ? fastest : undefined;
  }

  /** Returns the mean duration of these requests if this member led. Infinite if it could not serve them all. */
  #latencyMs(requests: readonly RequestCount[]): number {
    const { self, voters, rttMs } = this.#options;
    const tripMs = (to: MemberId): number => (to === self ? 0 : (rttMs(to) ?? Number.POSITIVE_INFINITY));
    const trips = voters().map(tripMs);
    const commitMs = trips.sort((a, b) => a - b)[Math.floor(trips.length / 2)] ?? Number.POSITIVE_INFINITY;
    const total = requests.reduce((sum, { count }) => sum + count, 0);
    return requests.reduce((sum, { from, count }) => sum + (count / total) * tripMs(from), commitMs);
  }
}
