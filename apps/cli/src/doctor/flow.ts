import type { Surveyed } from '@mosaik/dashboard';
import type { PeerInfo } from 'mosaik';
import type { ConsumerInspection, ProducerInspection } from 'mosaik/inspection';
import { safeText, shortId, streamId } from 'mosaik/primitives';

import { type Finding, note, ok, wrong } from './finding.ts';

/** Reports whether a stream delivers data, with the state of its producers and consumers. */
export function checkStream(name: string, nodes: readonly Surveyed[]): Finding[] {
  const id = streamId(name);
  const isOurs = ({ stream }: { readonly stream: string }): boolean => stream === id;
  const producers = nodes.flatMap(({ peer, inspection }) =>
    (inspection?.producers ?? []).filter(isOurs).map((report) => ({ peer, report })),
  );
  const consumers = nodes.flatMap(({ peer, inspection }) =>
    (inspection?.consumers ?? []).filter(isOurs).map((report) => ({ peer, report })),
  );
  const advertised = nodes.filter(({ peer }) => peer.produces(id)).length;
  const findings: Finding[] = [];
  if (advertised === 0)
    findings.push(
      wrong('stream', `no node produces "${name}"`, 'check the name: mosaik streams lists all streams'),
    );
  for (const { peer, report } of producers) findings.push(producerFinding(peer, report));
  const isComplete = nodes.every(({ inspection }) => inspection?.omitted === undefined);
  if (consumers.length === 0 && advertised > 0 && isComplete)
    findings.push(note('stream', `no node that answers consumes "${name}"`));
  for (const { peer, report } of consumers) findings.push(...consumerFindings(peer, report));
  return findings;
}

function producerFinding(
  peer: PeerInfo,
  { name, isOnline, why, refused, droppedTooSlow }: ProducerInspection,
): Finding {
  const counts = [
    ...(refused > 0 ? [`${refused} refused so far`] : []),
    ...(droppedTooSlow > 0 ? [`${droppedTooSlow} disconnected as too slow so far`] : []),
  ];
  const text = [`${shortId(peer.peer)} produces ${safeText(name)}, ${safeText(why)}`, ...counts].join('; ');
  return isOnline
    ? ok('producer', text)
    : wrong('producer', text, 'start a consumer, or check the option acceptIf of the producer');
}

function consumerFindings(peer: PeerInfo, { name, isOnline, why, producers }: ConsumerInspection): Finding[] {
  const text = `${shortId(peer.peer)} consumes ${safeText(name)}, ${safeText(why)}`;
  const channels = producers
    .filter(({ state }) => state !== 'live')
    .map(({ peer: producer, state, lastError }) =>
      wrong(
        'channel',
        `${shortId(peer.peer)} to ${shortId(producer)} is ${state}: ${safeText(lastError ?? 'no error yet')}`,
        'check the tags, roles and tickets of the consumer, and the limits of the producer',
      ),
    );
  const own = isOnline
    ? ok('consumer', text)
    : wrong('consumer', text, 'start a producer, or check the option subscribeIf of the consumer');
  return [own, ...channels];
}

/** Reports the state of each group, as its members see it. */
export function checkGroups(nodes: readonly Surveyed[]): Finding[] {
  return nodes.flatMap(({ peer, inspection }) =>
    (inspection?.groups ?? []).map(({ group, reason, why, role, remedy }) => {
      const text = `${shortId(peer.peer)} in ${safeText(peer.nameOf(group))}: ${safeText(role)}, ${safeText(why)}`;
      if (reason !== 'ok')
        return wrong('group', text, safeText(remedy || 'start more members, or check their connections'));
      return remedy ? note('group', text, safeText(remedy)) : ok('group', text);
    }),
  );
}

/** Reports calls that wait for a handler. */
export function checkCalls(nodes: readonly Surveyed[]): Finding[] {
  return nodes.flatMap(({ peer, inspection }) =>
    (inspection?.waitingCalls ?? []).map(({ name, count, why }) =>
      wrong(
        'function',
        `${count === 1 ? '1 call' : `${count} calls`} of ${shortId(peer.peer)} to "${safeText(name)}" cannot be sent. ${safeText(why)}`,
        'start a handler, or check the option requireIf of the caller',
      ),
    ),
  );
}
