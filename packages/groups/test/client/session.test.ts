import type { DecodedRecord } from '@mosaik/state-machine/applier';
import { describe, expect, it } from 'vitest';
import { GroupClosedError } from '../../src/errors.ts';
import { LoneGroup } from './lone-group.ts';

/** Short form of records: their kind, first sequence number and number of commands. */
function short(records: readonly DecodedRecord[]): unknown[] {
  return records.map((record) =>
    record.kind === 'run' ? [record.session, record.sequence, record.commands.length] : record.kind,
  );
}

describe('a session', () => {
  it('is opened with the first command, and numbers commands in the order of the calls', async () => {
    const group = new LoneGroup();
    expect(group.session.number).toBeUndefined();
    const calls = [1, 2, 3].map((command) => group.commands.runOne(command));
    expect(short(await group.offered())).toEqual(['open']);
    await group.deliver(1);
    expect(short(await group.offered())).toEqual([[1, 1, 3]]);
    await group.deliver();
    expect((await Promise.all(calls)).map(({ result }) => result)).toEqual([1, 3, 6]);
  });

  it('resolves calls in their order, with and without options', async () => {
    const group = new LoneGroup();
    const { commands } = group;
    const { signal } = new AbortController();
    const calls = [
      commands.run([1, 1]),
      commands.runOne(1, { signal }),
      commands.runOne(1, {}),
      commands.runOne(1),
    ];
    const resolved: number[] = [];
    await Promise.all([
      ...calls.map((call, index) => call.then(() => resolved.push(index))),
      group.deliver(),
    ]);
    expect(resolved).toEqual([0, 1, 2, 3]);
  });

  it('rejects calls in their order when it closes, with and without a signal', async () => {
    const { commands } = new LoneGroup();
    const { signal } = new AbortController();
    const rejected: number[] = [];
    const calls = [{}, { signal }, {}, { signal }].map((options, index) =>
      commands.runOne(1, options).catch(() => rejected.push(index)),
    );
    await Promise.all([...calls, commands.close((outcomes) => new GroupClosedError('closed', outcomes))]);
    expect(rejected).toEqual([0, 1, 2, 3]);
  });

  it('lets urgent commands overtake those that were not sent, also if these have used up the room', async () => {
    const group = new LoneGroup({ maxPending: 2 });
    const withdrawn = new AbortController();
    const calls = [1, 2].map((command) => group.commands.runOne(command));
    const aborted = group.commands.runOne(1_000, { isUrgent: true, signal: withdrawn.signal });
    calls.push(group.commands.runOne(10, { isUrgent: true }));
    await expect(group.commands.runOne(20, { isUrgent: true })).rejects.toMatchObject({
      code: 'ERR_GROUP_OVERLOADED',
    });
    withdrawn.abort();
    await expect(aborted).rejects.toMatchObject({ code: 'ERR_COMMAND_ABORTED' });
    await group.deliver();
    expect((await Promise.all(calls)).map(({ result }) => result)).toEqual([11, 13, 10]);
    expect([group.session.length, group.session.waitingBytes, group.session.urgent.length]).toEqual([
      0, 0, 0,
    ]);
  });

  it('sends a command that exceeds the limit of bytes while an urgent one is under way', async () => {
    const group = new LoneGroup();
    await Promise.all([group.commands.runOne(1), group.deliver()]);
    const submit = (bytes: number, isUrgent: boolean) => {
      const command = {
        bytes: new Uint8Array(bytes),
        isUrgent,
        isCancelled: false,
        isSent: false,
        settle: () => {},
      };
      group.session.submit(command);
      group.session.flush();
      return command.isSent;
    };
    expect([submit(100, true), submit(9_000_000, false), submit(100, true), submit(100, false)]).toEqual([
      true,
      true,
      true,
      false,
    ]);
  });

  it('that was opened twice keeps one, and closes the other', async () => {
    const group = new LoneGroup();
    const call = group.commands.runOne(1);
    await group.offered();
    group.session.restart();
    expect(short(await group.offered())).toEqual(['open', 'open']);
    await group.deliver();
    expect(await call).toMatchObject({ result: 1 });
    expect(group.session.number).toBe(1);
    expect(group.applier.sessions).toBe(1);
  });

  it('sends lost commands again, from the first one that the group lacks, and each is applied once', async () => {
    const group = new LoneGroup();
    const first = group.commands.runOne(1);
    await group.deliver();
    const lost = group.commands.runOne(2);
    await group.lose();
    const after = group.commands.runOne(3);
    expect(short(await group.offered())).toEqual([[1, 3, 1]]);
    // The group reports the gap.
    await group.deliver(1);
    expect(short(await group.offered())).toEqual([[1, 2, 2]]);
    // They were late, not lost.
    group.session.restart();
    expect(short(await group.offered())).toEqual([
      [1, 2, 2],
      [1, 2, 2],
    ]);
    await group.deliver();
    const results = (await Promise.all([first, lost, after])).map(({ result }) => result);
    expect(results).toEqual([1, 3, 6]);
    expect(group.sum).toBe(6);
  });

  it('sends again after a period without progress, but not earlier', async () => {
    const group = new LoneGroup();
    const call = group.commands.runOne(1);
    await group.deliver(1);
    await group.lose();
    group.nowMs = 1_000;
    group.session.tick(group.nowMs);
    expect(await group.offered()).toEqual([]);
    group.nowMs = 1_001;
    group.session.tick(group.nowMs);
    await group.deliver();
    expect(await call).toMatchObject({ result: 1 });
  });

  it('sends only probes while its commands are slow', async () => {
    const group = new LoneGroup();
    const call = group.commands.runOne(1);
    await group.deliver(1);
    await group.offered();
    for (group.nowMs of [1_001, 2_002]) group.session.tick(group.nowMs);
    expect(short(await group.offered())).toEqual([
      [1, 1, 1],
      [1, 2, 0],
      [1, 2, 0],
    ]);
    await group.deliver(3);
    expect(await call).toMatchObject({ result: 1 });
    expect(await group.offered()).toEqual([]);
  });

  it('sends commands again once for each loss, however many runs and probes report it', async () => {
    const group = new LoneGroup();
    const calls = [group.commands.runOne(1)];
    await group.deliver(1);
    await group.lose();
    for (const command of [2, 3]) {
      calls.push(group.commands.runOne(command));
      await group.offered();
    }
    for (let losses = 0; losses < 3; losses++) {
      group.session.probe();
      group.session.probe();
      await group.deliver((await group.offered()).length);
      expect(short(await group.offered())).toEqual([[1, 1, 3]]);
      await group.lose();
    }
    group.session.probe();
    await group.deliver();
    expect((await Promise.all(calls)).map(({ result }) => result)).toEqual([1, 3, 6]);
  });

  it('sends each later command once after a loss, although probes for it are under way', async () => {
    const group = new LoneGroup();
    void group.commands.runOne(1);
    await group.deliver(1);
    await group.lose();
    group.session.probe();
    await group.deliver(1);
    for (const sequence of [2, 3, 4]) {
      // The previous command is slow, and this one is sent between its outcome and that of its probe.
      await group.offered();
      group.session.probe();
      await group.deliver(1);
      void group.commands.runOne(sequence);
      await group.deliver(1);
      expect(short(await group.offered())).toEqual([[1, sequence, 1]]);
    }
    await group.lose();
    group.session.probe();
    await group.deliver();
    expect(group.sum).toBe(10);
  });

  it('of a discarded log lineage is no longer used: its pending commands count as not sent', async () => {
    const group = new LoneGroup();
    const call = group.commands.runOne(1).catch((error: unknown) => error);
    await group.deliver(1);
    await group.lose();
    expect([group.session.isOwn(1), group.session.isOwn(2)]).toEqual([true, false]);
    expect([1, 2].map((sequence) => group.session.isUnderWay(1, sequence))).toEqual([true, false]);
    group.session.moveOn();
    expect([group.session.number, group.session.isOwn(1)]).toEqual([undefined, false]);
    expect(group.session.isUnderWay(1, 1)).toBe(false);
    await group.commands.close((outcomes) => new GroupClosedError('closed', outcomes));
    expect(await call).toMatchObject({ unsent: [1], unknown: [] });
  });

  it.each([
    { count: 10, isReleased: false },
    { count: 3_000, isReleased: true },
  ])(
    'spends an entry to release the results of $count commands: $isReleased',
    async ({ count, isReleased }) => {
      const group = new LoneGroup();
      await Promise.all([...Array.from({ length: count }, () => group.commands.runOne(1)), group.deliver()]);
      expect(group.applier.outcomeOf(1, count)?.kind).toBe('applied');
      for (const nowMs of [100, 200]) group.session.tick(nowMs);
      expect(await group.offered()).toHaveLength(isReleased ? 1 : 0);
      await group.deliver();
      expect(group.applier.outcomeBytesOf(1) === 0).toBe(isReleased);
      const [{ result }] = await Promise.all([group.commands.runOne(1), group.deliver()]);
      expect(result).toBe(count + 1);
    },
  );

  it('is closed after 30 minutes without a command', async () => {
    const group = new LoneGroup();
    await Promise.all([group.commands.runOne(1), group.deliver()]);
    group.nowMs = 30 * 60_000;
    group.session.tick(group.nowMs);
    expect(await group.offered()).toEqual([]);
    group.session.tick(++group.nowMs);
    expect(short(await group.offered())).toEqual(['close']);
  });

  it('is replaced before the first command after the computer has slept', async () => {
    const group = new LoneGroup();
    await Promise.all([group.commands.runOne(1), group.deliver()]);
    group.sleptMs = 2 * 3_600_000;
    const call = group.commands.runOne(2);
    expect(short(await group.offered())).toEqual(['close', 'open']);
    await group.deliver();
    expect((await call).result).toBe(3);
    expect([1, 2].map((session) => group.session.isOwn(session))).toEqual([true, true]);
  });

  it('that has expired continues its commands in a new one, if it has received all outcomes', async () => {
    const group = new LoneGroup({ limits: { maxSessions: 1 } });
    const calls = [group.commands.runOne(1)];
    await group.deliver(2);
    group.openOther();
    calls.push(group.commands.runOne(2));
    await group.offered();
    calls.push(group.commands.runOne(3));
    await group.deliver();
    expect((await Promise.all(calls)).map(({ result }) => result)).toEqual([1, 3, 6]);
    expect(group.sum).toBe(6);
    // The log contains the refused copies, which must not be reported as lost if it is discarded.
    expect([1, 2, 3].map((sequence) => group.session.isUnderWay(1, sequence))).toEqual([false, true, true]);
  });
});
