import { type Result, resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { takeTurns } from '../../turns.ts';
import type { PayloadName } from './payload.ts';
import { costOfRun, openSession } from './session.ts';

const PAYLOADS: readonly PayloadName[] = ['75B', 'event', 'order', 'book', 'vector'];

const nameOf = (payload: PayloadName): string => `streams/arrays-${payload}`;
const namesOf = (payload: PayloadName): string[] => [nameOf(payload), `${nameOf(payload)}-cpu`];

export const arraysNames: readonly string[] = PAYLOADS.flatMap(namesOf);

/** Compares `sendMany` with a NATS program that packs arrays into messages. `address` is that of the NATS server, if there is one. */
export async function measureArrays(context: SuiteContext, address: string | undefined): Promise<void> {
  for (const payload of PAYLOADS)
    await context.measure(namesOf(payload), () => measure(context, payload, address));
}

async function measure(
  context: SuiteContext,
  payload: PayloadName,
  address: string | undefined,
): Promise<Result[]> {
  const name = nameOf(payload);
  const peerName = 'NATS, nats.js, arrays packed with cbor-x';
  const workload = { name, payload, producers: 1, consumers: 1 };
  context.progress(`${name}: arrays of ${payload}`);
  await using ours = await openSession({ system: 'mosaikArrays', name: 'mosaik' }, workload);
  await using peer =
    address === undefined
      ? undefined
      : await openSession({ system: 'natsArrays', name: peerName, address }, workload);
  const rounds = await takeTurns([ours, peer], {
    runs: context.runs,
    take: costOfRun,
    warmUp: (session) => session.warmUp(),
  });
  const beside = (figure: 'perSecond' | 'cpuMicros') =>
    rounds.map(([own, other]) => ({ ours: own?.[figure], peer: other?.[figure] }));
  return [
    resultOf({ name, unit: 'datums/s', peerName }, beside('perSecond')),
    resultOf(
      { name: `${name}-cpu`, unit: 'µs/datum', peerName: `${peerName}, without the server`, isTime: true },
      beside('cpuMicros'),
    ),
  ];
}
