import type { PeerInfo } from '@mosaik/discovery';
import type { Why } from '@mosaik/streams';
import type { HandlerRecord } from './handler-record.ts';
import { describeRefusal } from './route.ts';

/** State of a caller that the explanation is based on. */
interface CallerState {
  /** All known handlers. */
  readonly known: readonly PeerInfo[];
  /** Those that `requireIf` accepts. */
  readonly candidates: readonly PeerInfo[];
  readonly record: HandlerRecord;
}

/** Explains whether a call would find a handler. `isolation` states why this node is connected to no other node, if that is so. */
export function whyCaller({ known, candidates, record }: CallerState, isolation: string | undefined): Why {
  const refusals = candidates.flatMap(({ peer }) => record.refusalOf(peer) ?? []);
  const facts = {
    known: known.length,
    unwanted: known.length - candidates.length,
    refused: refusals.length,
    avoided: candidates.filter(({ peer }) => record.isAvoided(peer)).length,
  };
  const isOnline = facts.refused < candidates.length;
  const text =
    isOnline || refusals[0] === undefined
      ? textFor(facts, isolation)
      : describeRefusal(refusals.length, refusals[0]);
  return { isOnline, text, facts };
}

function textFor(
  { known, unwanted, avoided }: Readonly<Record<'known' | 'unwanted' | 'avoided', number>>,
  isolation: string | undefined,
): string {
  if (known === 0)
    return isolation ?? 'no handler is known: start one, or wait until its announcement has arrived';
  const handlers = known === 1 ? '1 handler is known' : `${known} handlers are known`;
  if (known === unwanted) return `${handlers}, and requireIf or the ticket rules of this caller accept none`;
  return avoided === 0 ? handlers : `${handlers}, of which ${avoided} recently failed or refused a call`;
}
