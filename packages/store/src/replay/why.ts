import { shortId } from '@mosaik/primitives';
import type { Why } from '@mosaik/streams';
import type { LogReplica } from '../fetch/replica.ts';
import type { ReplaySource } from './replay.ts';

interface WhyReplayOptions {
  readonly name: string;
  readonly isCaughtUp: boolean;
  readonly minReplicas: number;
  readonly replicas: readonly LogReplica[];
  /** Why a replica is not used, if it is because of its tickets. */
  readonly ticketRefusal: string | undefined;
  readonly sources: readonly ReplaySource[];
}

/** Explains why a replay is caught up or not. */
export function whyReplay(options: WhyReplayOptions): Why {
  const { isCaughtUp, replicas, sources } = options;
  const facts = {
    replicas: replicas.length,
    answered: replicas.filter(({ state }) => state === 'answered').length,
    refused: replicas.filter(({ state }) => state === 'refused').length,
    logs: sources.length,
    caughtUp: sources.filter((source) => source.isCaughtUp).length,
  };
  return { isOnline: isCaughtUp, text: textOf(options, facts), facts };
}

function textOf(
  { name, isCaughtUp, minReplicas, replicas, ticketRefusal, sources }: WhyReplayOptions,
  facts: Readonly<Record<string, number>>,
): string {
  if (isCaughtUp && facts['answered'] === 0) return `was caught up, but no replica of ${name} answers now`;
  if (isCaughtUp) return `caught up (logs: ${facts['logs']}, replicas: ${facts['replicas']})`;
  if (replicas.length < minReplicas) {
    const reason =
      ticketRefusal === undefined
        ? ': does a node retain it?'
        : `; another one was rejected: ${ticketRefusal}`;
    return `${replicas.length} of ${minReplicas} replicas of ${name} known${reason}`;
  }
  const silent = replicas.filter(({ state }) => state === 'unanswered' || state === 'overloaded');
  if (silent[0] !== undefined)
    return `${silent.length} of ${replicas.length} replicas have not answered, such as ${shortId(silent[0].peer)}: ${silent[0].error?.message ?? 'the request was just sent'}`;
  if (facts['answered'] === 0)
    return `all ${replicas.length} replicas refuse: ${replicas[0]?.error?.message}`;
  const behind = sources.filter((source) => !source.isCaughtUp);
  if (behind.length === 0) return `${name} is caught up once it is read to the end`;
  return `${behind.length} of ${sources.length} logs are not caught up: ${behind[0]?.state}`;
}
