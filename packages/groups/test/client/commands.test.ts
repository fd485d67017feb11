import {
  CommandFailedError,
  CommandRejectedError,
  ResultForgottenError,
  SessionExpiredError,
} from '@mosaik/state-machine';
import { describe, expect, it } from 'vitest';
import {
  CommandAbortedError,
  CommandInvalidError,
  type CommandOutcome,
  type CommandsError,
  CommandsFailedError,
  CommandTooLargeError,
  GroupClosedError,
  GroupOverloadedError,
} from '../../src/errors.ts';
import { LoneGroup, type Sum } from './lone-group.ts';

/** Error with which a call was aborted. */
async function errorOf<E extends Error = CommandsError>(call: Promise<unknown>): Promise<E> {
  return await call.then(
    () => expect.fail('the call has not failed'),
    (error: E) => error,
  );
}

const ones = (count: number): Sum[] => Array.from({ length: count }, () => 1);

/** Number of commands by outcome. */
function counts(outcomes: readonly CommandOutcome[]): Record<string, number> {
  const counted: Record<string, number> = {};
  for (const { effect } of outcomes) counted[effect] = (counted[effect] ?? 0) + 1;
  return counted;
}

describe('a call of many commands', () => {
  it('of which some fail throws when all have an outcome, with the outcome of each', async () => {
    const group = new LoneGroup();
    const call = errorOf<CommandsFailedError>(group.commands.run([1, 'no', 2, 'bug', 3]));
    await group.deliver();
    const error = await call;
    expect(error).toBeInstanceOf(CommandsFailedError);
    expect(error.code).toBe('ERR_COMMANDS_FAILED');
    expect(error.outcomes).toMatchObject([
      { command: 1, effect: 'applied', index: 2, sequence: 1, result: 1 },
      { command: 'no', effect: 'notApplied', error: { reason: 'no', command: 'no' } },
      { command: 2, effect: 'applied', index: 2, sequence: 3, result: 3 },
      { command: 'bug', effect: 'unknown', error: { code: 'ERR_COMMAND_FAILED', command: 'bug' } },
      { command: 3, effect: 'applied', index: 2, sequence: 5, result: 6 },
    ]);
    expect(error.cause).toBe(error.outcomes[1]?.error);
    expect(error.message).toBe('2 of 5 commands have no result; the first: as requested');
    expect(error).toMatchObject({ effect: 'unknown', unsent: [], unknown: ['bug'] });
    expect(group.sum).toBe(6);
  });

  it('that is aborted reports which commands are applied, which may be, and which were never sent', async () => {
    const group = new LoneGroup();
    const limit = new AbortController();
    const commands: Sum[] = ['no', ...ones(9_999)];
    const call = errorOf(group.commands.run(commands, { signal: limit.signal }));
    // The session and its first commands.
    await group.deliver(2);
    const applied = group.sum;
    expect(applied).toBeGreaterThan(0);
    await group.offered();
    limit.abort(new Error('enough'));
    const error = await call;
    expect(error).toBeInstanceOf(CommandAbortedError);
    expect(error.cause).toMatchObject({ message: 'enough' });
    expect(error.outcomes.map(({ command }) => command)).toEqual(commands);
    expect(error.outcomes[0]).toMatchObject({ effect: 'notApplied', error: { reason: 'no' } });
    const { unsent, unknown } = error;
    expect(counts(error.outcomes)).toEqual({
      applied,
      unknown: unknown.length,
      notApplied: unsent.length + 1,
    });
    expect(unknown).toHaveLength(4_096);
    expect(unsent).toHaveLength(10_000 - 1 - applied - 4_096);
    // Only the commands that were sent are applied.
    await group.deliver();
    expect(group.sum).toBe(applied + 4_096);
  });

  it('whose session expires reports which may be applied; the others continue in another session', async () => {
    const group = new LoneGroup({ limits: { maxSessions: 1 } });
    const call = errorOf<CommandsFailedError>(group.commands.run(ones(5_000)));
    await group.deliver(1);
    await group.lose();
    group.openOther();
    group.session.restored();
    await group.deliver();
    const error = await call;
    expect(counts(error.outcomes)).toEqual({ unknown: 4_096, applied: 904 });
    expect(error.outcomes[0]?.effect).toBe('unknown');
    expect(error.outcomes[4_999]).toMatchObject({ effect: 'applied', result: 904 });
    expect(error.cause).toBeInstanceOf(SessionExpiredError);
    expect(group.sum).toBe(904);
  });

  it('is refused as a whole if one cannot be sent, and the error names it', async () => {
    const group = new LoneGroup({ maxBytes: 10, maxPending: 4 });
    const unencodable = Symbol('of no codec') as unknown as Sum;
    const invalid = await errorOf<CommandInvalidError>(group.commands.run([1, unencodable, 2]));
    expect(invalid).toBeInstanceOf(CommandInvalidError);
    expect(invalid).toMatchObject({ code: 'ERR_COMMAND_INVALID', place: 1, effect: 'notApplied' });
    expect(invalid.cause).toMatchObject({ code: 'ERR_ENCODE' });
    expect(invalid.unsent).toEqual([1, unencodable, 2]);
    const large = 'x'.repeat(20) as Sum;
    const tooLarge = await errorOf(group.commands.run([1, 2, large]));
    expect(tooLarge).toBeInstanceOf(CommandTooLargeError);
    expect(tooLarge).toMatchObject({ place: 2, effect: 'notApplied', unsent: [1, 2, large], unknown: [] });
    const overloaded = await errorOf(group.commands.run(ones(5)));
    expect(overloaded).toBeInstanceOf(GroupOverloadedError);
    expect(overloaded.message).toBe(
      '0 commands are pending, and 5 more would exceed the limit of 4 (maxPendingCommands)',
    );
    expect(overloaded.outcomes).toEqual(ones(5).map((command) => ({ command, effect: 'notApplied' })));
    expect(await group.offered()).toEqual([]);
    expect(group.session.length).toBe(0);
  });
});

describe('a call that was aborted', () => {
  /** A call that was aborted after its first two commands were sent. The second one was rejected. */
  async function givenUp(group: LoneGroup): Promise<CommandAbortedError> {
    const limit = new AbortController();
    const call = errorOf<CommandAbortedError>(group.commands.run([1, 'no'], { signal: limit.signal }));
    await group.deliver(1);
    await group.offered();
    limit.abort();
    const error = await call;
    expect(error).toMatchObject({ unsent: [], unknown: [1, 'no'], effect: 'unknown' });
    return error;
  }

  it('reports the outcomes of its commands on request as soon as they are known', async () => {
    const group = new LoneGroup();
    const error = await givenUp(group);
    let isResolved = false;
    void error.resolved().then(() => {
      isResolved = true;
    });
    // They were lost at first. Aborted commands that were sent are still repeated.
    await group.lose();
    group.session.restart();
    await group.offered();
    expect(isResolved).toBe(false);
    await group.deliver();
    expect(await error.resolved()).toMatchObject([
      { command: 1, effect: 'applied', result: 1 },
      { command: 'no', effect: 'notApplied', error: { reason: 'no' } },
    ]);
  });

  it('with some commands that were never sent reports the outcomes of the others', async () => {
    const group = new LoneGroup();
    const limit = new AbortController();
    const call = errorOf<CommandAbortedError>(group.commands.run(ones(5_000), { signal: limit.signal }));
    await group.deliver(1);
    await group.offered();
    limit.abort();
    const { outcomes, ...error } = await call;
    expect(counts(outcomes)).toEqual({ unknown: 4_096, notApplied: 904 });
    await group.deliver();
    expect(counts(await (await call).resolved())).toEqual({ applied: 4_096, notApplied: 904 });
    expect(error.unsent).toHaveLength(904);
    expect(group.sum).toBe(4_096);
  });

  it('reports that its commands are not applied if their log lineage is discarded', async () => {
    const group = new LoneGroup();
    const error = await givenUp(group);
    await group.lose();
    group.session.moveOn();
    expect(counts(await error.resolved())).toEqual({ notApplied: 2 });
    await group.deliver();
    expect(group.sum).toBe(0);
  });

  it('reports only known outcomes if the session expires or the group is closed', async () => {
    const group = new LoneGroup({ limits: { maxSessions: 1 } });
    const expired = await givenUp(group);
    await group.lose();
    group.openOther();
    group.session.restored();
    await group.deliver();
    expect((await expired.resolved())[0]).toMatchObject({
      effect: 'unknown',
      error: { code: 'ERR_SESSION_EXPIRED', command: 1 },
    });
    const closed = await givenUp(group);
    await group.commands.close((outcomes) => new GroupClosedError('closed', outcomes));
    expect(await closed.resolved()).toEqual(closed.outcomes);
  });

  it('before it began has no outcomes to report', async () => {
    const group = new LoneGroup();
    const error = await errorOf<CommandAbortedError>(
      group.commands.run([1], { signal: AbortSignal.abort() }),
    );
    expect(await error.resolved()).toEqual([{ command: 1, effect: 'notApplied' }]);
  });
});

describe('a call of one command', () => {
  it.each([{}, { signal: new AbortController().signal }])(
    'reports the command and its effect in the error (%j)',
    async (options) => {
      const group = new LoneGroup();
      const rejected = errorOf(group.commands.runOne('no', options));
      const failed = errorOf(group.commands.runOne('bug', options));
      await group.deliver();
      expect(await rejected).toBeInstanceOf(CommandRejectedError);
      expect(await rejected).toMatchObject({ command: 'no', effect: 'notApplied' });
      expect(await failed).toBeInstanceOf(CommandFailedError);
      expect(await failed).toMatchObject({ command: 'bug', effect: 'unknown' });
    },
  );

  it.each([true, false])(
    'whose session expires while its member recovers from a damaged log may be applied: %j',
    async (wasApplied) => {
      const group = new LoneGroup({ limits: { maxSessions: 1 } });
      const call = errorOf(group.commands.runOne(7));
      await group.deliver(1);
      if (wasApplied) await group.deliverUnheard();
      else await group.lose();
      group.hasAllOutcomes = false;
      group.openOther();
      group.session.restart();
      await group.deliver();
      expect(await call).toBeInstanceOf(SessionExpiredError);
      expect(await call).toMatchObject({ command: 7, effect: 'unknown', code: 'ERR_SESSION_EXPIRED' });
      expect(group.sum).toBe(wasApplied ? 7 : 0);
    },
  );

  it('that was applied too long ago to know its result reports that', async () => {
    const group = new LoneGroup({ limits: { maxResults: 1 } });
    const first = errorOf(group.commands.runOne(7));
    const second = group.commands.runOne(8);
    await group.deliver(1);
    await group.deliverUnheard();
    group.session.restored();
    expect(await first).toBeInstanceOf(ResultForgottenError);
    expect(await first).toMatchObject({ command: 7, effect: 'applied', code: 'ERR_RESULT_FORGOTTEN' });
    expect(await second).toMatchObject({ result: 15 });
  });

  it('is not sent if its signal was aborted before', async () => {
    const group = new LoneGroup();
    const error = await errorOf(group.commands.runOne(1, { signal: AbortSignal.abort('why') }));
    expect(error).toBeInstanceOf(CommandAbortedError);
    expect(error).toMatchObject({ cause: 'why', unsent: [1], unknown: [], effect: 'notApplied' });
    expect(await group.offered()).toEqual([]);
  });
});

describe('waiting commands', () => {
  it('that are aborted make room for others, even without a leader', async () => {
    const group = new LoneGroup({ maxPending: 10 });
    group.isOnline = false;
    const limits = Array.from({ length: 9 }, () => new AbortController());
    const given = limits.map(({ signal }) => errorOf(group.commands.runOne(100, { signal })));
    const kept = group.commands.runOne(1);
    const bytesOfAll = group.session.waitingBytes;
    await expect(group.commands.runOne(2)).rejects.toThrow(GroupOverloadedError);
    for (const [place, limit] of limits.entries()) {
      limit.abort();
      expect(group.session.length).toBe(9 - place);
      expect(group.session.waitingBytes).toBeLessThan(((10 - place) / 10) * bytesOfAll);
      expect(await given[place]).toMatchObject({ unsent: [100], unknown: [] });
    }
    const bytes = group.session.waitingBytes;
    const others = Array.from({ length: 9 }, () => group.commands.runOne(2));
    await expect(group.commands.runOne(2)).rejects.toThrow(GroupOverloadedError);
    expect(group.session.waitingBytes).toBe(10 * bytes);
    group.isOnline = true;
    group.session.restart();
    await group.deliver();
    expect(await kept).toMatchObject({ result: 1 });
    expect((await Promise.all(others)).at(-1)).toMatchObject({ result: 19 });
    expect(group.session).toMatchObject({ length: 0, waitingBytes: 0 });
  });

  it('that are aborted are removed from the queue and never sent', async () => {
    const group = new LoneGroup();
    group.isOnline = false;
    const limit = new AbortController();
    const first = group.commands.runOne(1);
    const given = errorOf(group.commands.runOne(100, { signal: limit.signal }));
    const last = group.commands.runOne(2);
    limit.abort();
    expect(await given).toMatchObject({ unsent: [100] });
    group.isOnline = true;
    group.session.restart();
    await group.deliver();
    expect([(await first).result, (await last).result]).toEqual([1, 3]);
    group.isOnline = false;
    for (let count = 0; count < 1_000; count++) {
      const soon = new AbortController();
      const call = errorOf(group.commands.run(ones(2), { signal: soon.signal }));
      soon.abort();
      expect(counts((await call).outcomes)).toEqual({ notApplied: 2 });
    }
    expect(group.session.close()).toEqual([]);
  });

  it('are limited to 64 MiB together', async () => {
    const group = new LoneGroup({ maxBytes: 16 * 1024 * 1024 });
    group.isOnline = false;
    const large = 'x'.repeat(15 * 1024 * 1024) as Sum;
    const taken = Array.from({ length: 5 }, () => errorOf(group.commands.runOne(large)));
    const refused = await errorOf(group.commands.runOne(1));
    expect(refused).toBeInstanceOf(GroupOverloadedError);
    expect(refused).toMatchObject({ unsent: [1], message: expect.stringMatching(/^\d+ bytes of commands/) });
    await group.commands.close((outcomes) => new GroupClosedError('closed', outcomes));
    expect(await Promise.all(taken)).toMatchObject(taken.map(() => ({ unsent: [large] })));
  });

  it('get their outcome when the group is closed', async () => {
    const group = new LoneGroup();
    const many = errorOf(group.commands.run(ones(4_000)));
    await group.deliver(1);
    const sent = errorOf(group.commands.runOne(7));
    const unsent = errorOf(group.commands.run(ones(200)));
    await group.offered();
    await group.commands.close((outcomes) => new GroupClosedError('closed', outcomes));
    expect(counts((await many).outcomes)).toEqual({ unknown: 4_000 });
    expect(await sent).toMatchObject({ unknown: [7], unsent: [], effect: 'unknown' });
    expect(counts((await unsent).outcomes)).toEqual({ unknown: 95, notApplied: 105 });
    expect(group.session.length).toBe(0);
  });
});
