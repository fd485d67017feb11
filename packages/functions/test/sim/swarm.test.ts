import { eachSeed } from '@mosaik/testing/seeds';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { PendingCall } from '../../src/caller/pending-call.ts';
import { IncomingCall } from '../../src/link/incoming-call.ts';
import { Multiplexer } from '../../src/link/multiplexer.ts';
import { OutgoingCall } from '../../src/link/outgoing-call.ts';
import { runSwarm } from './swarm.ts';

/** More than any of the planted bugs takes to show. */
const SEEDS_MAX = 50;

afterEach(() => {
  vi.restoreAllMocks();
});

describe('nodes that call each other while they crash and are cut off', () => {
  it('run each call at most once, and receive an outcome for each', async () => {
    const total = { calls: 0, results: 0 };
    await eachSeed({ count: 5, long: 1_000 }, async (seed) => {
      const { calls, results } = await runSwarm(seed);
      total.calls += calls;
      total.results += results;
    });
    expect(total.results).toBeGreaterThan(total.calls / 2);
  }, 3_600_000);
});

describe('a planted bug is detected by the swarm', () => {
  const mutants: Readonly<Record<string, { readonly plant: () => void; readonly shows: RegExp }>> = {
    'a call that may have started is sent again': {
      plant: () => vi.spyOn(OutgoingCall.prototype, 'mayHaveStarted', 'get').mockReturnValue(false),
      shows: /ran more than once|ran although its caller was told otherwise|the requests of a call ended at/,
    },
    'a caller does not learn that its link was lost': {
      plant: () => vi.spyOn(Multiplexer.prototype, 'lose').mockResolvedValue(),
      shows: /calls without an end/,
    },
    'a link gives two calls the same number': {
      plant: () => vi.spyOn(Multiplexer.prototype, 'nextId').mockReturnValue(1),
      shows: /calls without an end|got the result of call|has \d+ in the place of/,
    },
    'a stream whose link is lost ends as if it were complete': {
      plant: () =>
        vi.spyOn(PendingCall.prototype, 'onLost').mockImplementation(function (this: PendingCall) {
          this.onResponse(undefined, true);
        }),
      shows: /stream \d+ ended at|did not run/,
    },
    'a stream of requests whose caller is lost ends as if it were complete': {
      plant: () => {
        const { takeRequest } = IncomingCall.prototype;
        vi.spyOn(IncomingCall.prototype, 'takeRequest').mockImplementation(function (this: IncomingCall) {
          return takeRequest.call(this).catch(() => undefined);
        });
      },
      shows: /the requests of a call ended at/,
    },
    'a stream of requests continues at another handler': {
      plant: () => vi.spyOn(PendingCall.prototype, 'hasReadRequests', 'get').mockReturnValue(false),
      shows: /the requests of a call ended at/,
    },
  };

  it.each(Object.entries(mutants))(
    '%s',
    async (_name, { plant, shows }) => {
      plant();
      for (let seed = 1; seed <= SEEDS_MAX; seed++) {
        const problem = await runSwarm(seed).then(
          () => undefined,
          (error: Error) => error,
        );
        if (problem === undefined) continue;
        expect(problem.message).toMatch(shows);
        return;
      }
      expect.unreachable('the bug is noticed');
    },
    600_000,
  );
});
