import { describe, expect, it, vi } from 'vitest';
import { list, map, space } from '../../src/index.ts';
import { GroupState } from '../../src/state/group-state.ts';
import { inWorld, onNode, startNode } from '../support/cluster.ts';

const Bank = space('bank', { accounts: map<number>('accounts'), limits: map<number>('limits') });

describe('a transaction', () => {
  it('that reads none of its writes is applied once, with one operation for puts that follow each other', () =>
    onNode(async ({ collections }) => {
      const bank = await collections.open(Bank);
      using applied = vi.spyOn(GroupState.prototype, 'apply');
      await bank.transact(({ accounts, limits }) => {
        for (const key of ['a', 'b', 'c']) accounts.set(key, (accounts.get(key) ?? 0) + 1);
        limits.set('a', 5);
      });
      expect(applied.mock.calls.map(([command]) => command)).toMatchObject([
        {
          if: ['a', 'b', 'c'].map((key) => ({ in: 'accounts', key, at: 0 })),
          do: ['accounts', 'limits'].map((name) => ({ in: name, type: 'putAll' })),
        },
      ]);
      expect([bank.accounts.size, [...bank.limits]]).toEqual([3, [['a', 5]]]);
    }));

  it('refuses the id of an element that it has added, and accepts its index and other ids', () =>
    onNode(async ({ collections }) => {
      const desk = await collections.open(space('desk', { notes: list<string>('notes') }));
      await desk.notes.push('old');
      type Notes = Parameters<Parameters<typeof desk.transact>[0]>[0]['notes'];
      const afterPushes = (change: (notes: Notes) => unknown) =>
        desk.transact(({ notes }) => {
          notes.push('a');
          notes.push('b');
          change(notes);
        });
      const refusal = /must not read the id of an element that it has added/;
      await expect(afterPushes((notes) => notes.set(notes.entry(2)?.id ?? '', 'c'))).rejects.toThrow(refusal);
      await expect(afterPushes((notes) => [...notes.ids()])).rejects.toThrow(refusal);
      await afterPushes((notes) => {
        notes.set(notes.entry(0)?.id ?? '', 'changed');
        notes.set(2, `${notes.entry(2)?.value}!`);
      });
      expect([...desk.notes]).toEqual(['changed', 'a', 'b!']);
    }));

  it('sees its earlier puts in each kind of read and condition', () =>
    onNode(async ({ collections }) => {
      const bank = await collections.open(Bank);
      type Accounts = Parameters<Parameters<typeof bank.transact>[0]>[0]['accounts'];
      const afterPut = async <T>(read: (accounts: Accounts) => T): Promise<T> => {
        await bank.accounts.clear();
        const { value } = await bank.transact(({ accounts }) => {
          accounts.set('a', 1);
          return read(accounts);
        });
        return value;
      };
      expect(await afterPut((accounts) => accounts.get('a'))).toBe(1);
      expect(await afterPut((accounts) => accounts.size)).toBe(1);
      expect(await afterPut((accounts) => [...accounts])).toEqual([['a', 1]]);
      await afterPut((accounts) => accounts.set('a', 2, { ifAbsent: true }));
      expect(bank.accounts.get('a')).toBe(1);
      const afterClear = (accounts: Accounts): boolean => {
        accounts.clear();
        return accounts.has('a');
      };
      expect(await afterPut(afterClear)).toBe(false);
    }));

  it('keeps the order of its puts and deletions, and the leases of its puts', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const bank = await collections.open(Bank);
      await bank.accounts.set('kept', 0, { forMs: 100 });
      await bank.transact(({ accounts }) => {
        accounts.set('deleted', 1);
        accounts.delete('deleted');
        accounts.set('kept', 1);
        accounts.set('leased', 1, { forMs: 100 });
        accounts.set('kept', 2);
      });
      expect([...bank.accounts.keys()]).toEqual(['kept', 'leased']);
      await world.until(() => !bank.accounts.has('leased'), { withinMs: 5_000 });
      expect([...bank.accounts]).toEqual([['kept', 2]]);
    }));

  it('rejects without writing anything if one of its values is invalid', () =>
    onNode(async ({ collections }) => {
      const bank = await collections.open(Bank);
      const transaction = bank.transact(({ accounts }) => {
        accounts.set('valid', 1);
        accounts.set('invalid', Symbol() as never);
      });
      await expect(transaction).rejects.toThrow('the value cannot be written');
      expect(bank.accounts.size).toBe(0);
    }));

  it('that throws leaves no unhandled rejections, and refuses later writes', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { collections } = await startNode(world, 'node');
      const bank = await collections.open(Bank);
      let writeLater = (): void => {};
      const transaction = bank.transact(({ accounts }) => {
        accounts.set('invalid', Symbol() as never);
        writeLater = () => accounts.set('late', 1);
        throw new Error('no funds');
      });
      await expect(transaction).rejects.toThrow('no funds');
      expect(writeLater).toThrow('the transaction is over');
      // The world fails if a rejection is unhandled.
      await world.sleep(100);
      expect(bank.accounts.size).toBe(0);
    }));
});

it.each([
  { change: 'raised the limit', limits: [1, 2], expected: ['old', 'new!'] },
  { change: 'lowered the limit', limits: [2, 1], expected: ['new!'] },
  { change: 'changed the limit a second time', limits: [3, 1, 2], expected: ['old', 'new!'] },
])('a transaction that drops elements runs again if another node has $change', ({ limits, expected }) =>
  inWorld({ seed: 1, network: { latencyMs: 25 } }, async (world) => {
    const deskOf = (version: number) =>
      space('desk', {
        notes: list<string>('notes', { maxEntries: limits[version - 1], whenFull: 'dropFirst', version }),
      });
    const [leader, follower] = [await startNode(world, 'leader'), await startNode(world, 'follower')];
    for (let version = 1; version < limits.length; version++) await leader.collections.open(deskOf(version));
    const lagging = await follower.collections.open(deskOf(limits.length - 1));
    await lagging.notes.push('old');
    const cut = world.faults.oneWay(leader.host, follower.host);
    const opened = leader.collections.open(deskOf(limits.length));
    await world.sleep(5);
    const transaction = lagging.transact(({ notes }) => {
      notes.push('new');
      notes.set(notes.indexOf('new'), 'new!');
    });
    cut.heal();
    await Promise.all([opened, transaction]);
    expect([...lagging.notes]).toEqual(expected);
  }),
);
