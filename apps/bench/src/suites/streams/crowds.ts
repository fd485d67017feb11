import { resultOf } from '../../result.ts';
import type { SuiteContext } from '../../suite.ts';
import { pairsWith, takeTurns } from '../../turns.ts';
import { openSession, type Session } from './session.ts';
import type { Contender } from './stage.ts';

/** Numbers of consumers of one producer, and of the processes among which they are distributed. */
const CROWDS = [
  { consumers: 40, processes: 8 },
  { consumers: 128, processes: 8 },
  { consumers: 200, processes: 4 },
] as const;

type Crowd = (typeof CROWDS)[number];

const nameOf = ({ consumers }: Crowd): string => `streams/1to${consumers}-75B`;

export const crowdNames: readonly string[] = CROWDS.map(nameOf);

/** Measures one producer with many consumers. A run ends only when all consumers have received all data. */
export async function measureCrowds(
  context: SuiteContext,
  ours: Contender,
  peer: Contender | undefined,
): Promise<void> {
  for (const crowd of CROWDS)
    await context.measure([nameOf(crowd)], async () => {
      context.progress(`${nameOf(crowd)}: ${crowd.consumers} consumers in ${crowd.processes} processes`);
      await using stack = new AsyncDisposableStack();
      const open = async (contender: Contender): Promise<Session> => {
        const workload = { name: 'crowd', payload: '75B', producers: 1, consumers: 1 } as const;
        const session = stack.use(await openSession(contender, workload));
        await session.grow(crowd.consumers, crowd.processes);
        return session;
      };
      const rounds = await takeTurns([await open(ours), peer && (await open(peer))], {
        runs: context.runs,
        take: async (session) => (await session.run()).perSecond,
        warmUp: (session) => session.warmUp(),
      });
      const about = { name: nameOf(crowd), unit: 'datums/s', peerName: 'NATS, nats.js' };
      return [resultOf(about, pairsWith(rounds, 0))];
    });
}
