import { resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { pairsWith, takeTurns } from '../../turns.ts';
import { openSession, type Session } from './session.ts';
import { type Contender, openAll } from './stage.ts';

/** Numbers of consumers of one producer, and of the processes among which they are distributed. */
const CROWDS = [
  { consumers: 40, processes: 8 },
  { consumers: 128, processes: 8 },
  { consumers: 200, processes: 4 },
] as const;

type Crowd = (typeof CROWDS)[number];

/** Returns the names of the comparisons with the JavaScript client and the Go client of NATS. */
const namesOf = ({ consumers }: Crowd): string[] =>
  ['', '-nats-go'].map((suffix) => `streams/1to${consumers}-75B${suffix}`);

export const crowdNames: readonly string[] = CROWDS.flatMap(namesOf);

/** Measures one producer with many consumers. A run ends only when all consumers have received all data. */
export async function measureCrowds(
  context: SuiteContext,
  ours: Contender,
  peers: readonly [javaScript: Contender | undefined, go: Contender | undefined],
): Promise<void> {
  for (const crowd of CROWDS) {
    const names = namesOf(crowd);
    await context.measure(names, async () => {
      context.progress(`${names[0]}: ${crowd.consumers} consumers in ${crowd.processes} processes`);
      await using stack = new AsyncDisposableStack();
      const open = async (contender: Contender): Promise<Session> => {
        const workload = { name: 'crowd', payload: '75B', producers: 1, consumers: 1 } as const;
        const session = stack.use(await openSession(contender, workload));
        await session.grow(crowd.consumers, crowd.processes);
        return session;
      };
      const wanted = names.map((name, index) => (context.wants(name) ? peers[index] : undefined));
      const rounds = await takeTurns(await openAll([ours, ...wanted], open), {
        runs: context.runs,
        take: async (session) => (await session.run()).perSecond,
        warmUp: (session) => session.warmUp(),
      });
      return names.map((name, index) =>
        resultOf(
          { name, unit: 'datums/s', peerName: peers[index]?.name ?? 'NATS' },
          pairsWith(rounds, index),
        ),
      );
    });
  }
}
