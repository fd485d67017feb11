import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { Network, type PeerInfo, stream } from 'mosaik';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { AS_INIT, launcherRefused, type PlainProgram, startPlain } from '../support/plain-program.ts';
import { until } from '../support/wait.ts';

/** The other node of the network, which observes how programs leave. */
let observer: Network;
const departures = new Map<string, string>();

beforeAll(async () => {
  observer = await Network.create('signals', { listen: ['127.0.0.1:0'] });
  void (async () => {
    for await (const event of observer.discovery.events())
      if (event.type === 'departed') departures.set(event.peer.peer, event.reason);
  })();
});

afterAll(() => observer.close());

/** Starts a program. Returns it when it has joined. */
async function start(
  work: string,
  launcher: readonly string[] = [],
): Promise<{ readonly program: PlainProgram; readonly peer: PeerInfo }> {
  const before = new Set(Array.from(observer.discovery.catalog, ({ peer }) => peer));
  const program = startPlain('terminated', [observer.local.addresses.value[0] ?? '', work], launcher);
  const joined = (): PeerInfo | undefined =>
    [...observer.discovery.catalog].find(({ peer }) => !before.has(peer));
  await until('the program has joined', 30_000, () => joined() !== undefined || program.hasEnded);
  const peer = joined();
  if (peer === undefined) throw new Error(`the program has ended: ${program.stderr}`);
  return { program, peer };
}

it('a program that closes its node on SIGTERM need not catch the error with which send ends', async () => {
  const { program, peer } = await start('own');
  await using _ = program;
  program.signal('SIGTERM');
  expect([await program.ended, program.stderr]).toEqual([0, '']);
  await until('it has left', 5_000, () => departures.has(peer.peer));
  expect(departures.get(peer.peer)).toBe('left');
});

it('a program ends with an error if a timeout has closed its node through await using', async () => {
  await using program = startPlain('terminated', [observer.local.addresses.value[0] ?? '', 'timeout'], []);
  expect([await program.ended, program.stderr]).toEqual([1, expect.stringContaining('ERR_ABORTED')]);
});

it('a worker thread refuses handleSignals, because it receives no signals', { tags: 'slow' }, async () => {
  const create = "({ Network }) => Network.create('signals', { handleSignals: true })";
  const worker = new Worker(`import('${import.meta.resolve('mosaik')}').then(${create})`, { eval: true });
  const [error] = await once(worker, 'error');
  expect(error.message).toContain('must not be set in a worker thread');
});

describe('a program with handleSignals', () => {
  it.each([
    ['send', 'SIGTERM'],
    ['sendMany', 'SIGTERM'],
    ['receive', 'SIGTERM'],
    ['lead', 'SIGTERM'],
    ['wait', 'SIGINT'],
    ['sleep', 'SIGTERM'],
    ['other', 'SIGTERM'],
  ] as const)(
    'that has a loop or a wait of the kind "%s" says goodbye on %s and ends with 0',
    { tags: 'slow' },
    async (work, signal) => {
      const { program, peer } = await start(work);
      await using _ = program;
      if (work === 'lead') await until('it leads', 20_000, () => program.stdout.includes('it leads'));
      program.signal(signal);
      expect([await program.ended, program.stderr]).toEqual([0, '']);
      await until('it has left', 5_000, () => departures.has(peer.peer));
      expect(departures.get(peer.peer)).toBe('left');
      if (work === 'receive') expect(program.stdout).toContain('the loop has ended');
    },
  );

  it.each([
    ['without an error reporter', 'fail'],
    ['with an error reporter', 'report'],
    ['with node:domain', 'domain'],
  ])('ends with 1 and the error if the program fails while it ends, %s', async (_name, work) => {
    const { program } = await start(work);
    await using _ = program;
    program.signal('SIGTERM');
    expect(await program.ended).toBe(1);
    expect(program.stderr).toContain('a mistake of the program');
  });

  it('ends at once on a second signal', async () => {
    const { program } = await start('other');
    await using _ = program;
    program.signal('SIGTERM');
    // Signals within half a second count as the first one.
    await until('it has ended', 10_000, () => {
      if (!program.hasEnded) program.signal('SIGTERM');
      return program.hasEnded;
    });
    expect(await program.ended).toBe(143);
  });
});

const refused = await launcherRefused(AS_INIT);

it.skipIf(refused !== undefined)(
  `a program that is process 1, as in a container, says goodbye on SIGTERM and ends with 0${refused ? ` (not here: ${refused})` : ''}`,
  async () => {
    const { program, peer } = await start('send', AS_INIT);
    await using _ = program;
    expect(peer.hasTag('process 1')).toBe(true);
    // It sends now, because there is a consumer.
    await observer.streams
      .consumer(stream<number>('readings'))
      .receive({ signal: AbortSignal.timeout(20_000) });
    program.signal('SIGTERM');
    expect([await program.ended, program.stderr]).toEqual([0, '']);
    expect(departures.get(peer.peer)).toBe('left');
  },
);
