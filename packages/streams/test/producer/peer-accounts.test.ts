import type { PeerId } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { type PeerAccount, PeerAccounts } from '../../src/producer/subscribers/peer-accounts.ts';
import { TimeAccount } from '../../src/producer/subscribers/time-account.ts';

const consumer = 'a'.repeat(64) as PeerId;

describe('the time for which a producer waits for a consumer', () => {
  it('is at most a quarter of a second at a time', () => {
    const account = new TimeAccount(0.02, 1_000);
    account.setWaiting(true, 1_000);
    expect(account.leftMs(1_100)).toBeCloseTo(250 - 98);
    expect(account.leftMs(1_300)).toBeLessThan(0);
    expect(account.leftMs(9_000)).toBe(-250);
  });

  it('is restored at a fiftieth of the time while no other consumer waits', () => {
    const account = new TimeAccount(0.02, 0);
    account.setWaiting(true, 0);
    account.setWaiting(false, 1_000);
    expect(account.leftMs(1_000)).toBe(-250);
    expect(account.leftMs(16_000)).toBeCloseTo(50);
    expect(account.leftMs(100_000)).toBe(250);
  });

  it.each([1, 7, 100])(
    'delays others for a fiftieth of the time, though each wait takes at least %d ms',
    (stepMs) => {
      const account = new TimeAccount(0.02, 0);
      let waitedMs = 0;
      for (let nowMs = 0; nowMs < 100_000; nowMs += stepMs) {
        const isWaiting = account.leftMs(nowMs) > 0;
        account.setWaiting(isWaiting, nowMs);
        if (isWaiting) waitedMs += stepMs;
      }
      expect(waitedMs).toBeLessThan(100_000 * 0.02 + 500);
      expect(waitedMs).toBeGreaterThan(1_800);
    },
  );
});

describe('the remaining time of a peer that returns', () => {
  it('is kept, with the part that was restored meanwhile, until very many other peers have subscribed', () => {
    let nowMs = 0;
    const accounts = new PeerAccounts({ now: () => nowMs }, () => 0);
    accounts.of(consumer).waiting.setWaiting(true, 0);
    accounts.of(consumer).waiting.setWaiting(false, 1_000);
    nowMs = 21_000;
    expect(accounts.of(consumer).waiting.leftMs(nowMs)).toBeCloseTo(150);
    for (let index = 0; index < 4_096; index++) accounts.of(`${index}` as PeerId).subscriptions++;
    expect(accounts.of(consumer).waiting.leftMs(nowMs)).toBe(250);
  });
});

it('a producer removes the account of a former consumer once it is full again', () => {
  let nowMs = 0;
  const accounts = new PeerAccounts({ now: () => nowMs }, () => 0);
  const peers = ['subscribed', 'slow', 'costly', 'former'] as PeerId[];
  const before = peers.map((peer) => accounts.of(peer));
  const [subscribed, slow, costly] = before as [PeerAccount, PeerAccount, PeerAccount];
  subscribed.subscriptions++;
  slow.waiting.spend(100, nowMs);
  costly.criteria.spend(100, nowMs);
  const areKept = (): boolean[] => {
    for (let index = 0; index < 100; index++) accounts.of(`${nowMs} ${index}` as PeerId);
    return peers.map((peer) => before.includes(accounts.of(peer)));
  };
  expect(areKept()).toEqual([true, true, true, false]);
  nowMs = 60_000;
  expect(areKept()).toEqual([true, false, false, false]);
});

it('a distant peer keeps its debt while it is disconnected and other accounts are removed', () => {
  let [nowMs, rttMs]: [number, number | undefined] = [0, 1_000];
  const accounts = new PeerAccounts({ now: () => nowMs }, () => rttMs);
  accounts.of(consumer).waiting.setWaiting(true, 0);
  nowMs = 10_000;
  accounts.of(consumer).waiting.setWaiting(false, nowMs);
  rttMs = undefined;
  for (let index = 0; index < 100; index++) accounts.of(`${index}` as PeerId);
  rttMs = 1_000;
  expect(accounts.of(consumer).waiting.leftMs(nowMs)).toBe(-3_000);
});

it('a peer that only seemed distant while it started loses its overdraft', () => {
  let rttMs = 1_000;
  const { waiting } = new PeerAccounts({ now: () => 0 }, () => rttMs).of(consumer);
  const overdrafts = [1_000, 100, 1].map((measuredMs) => {
    rttMs = measuredMs;
    return waiting.overdraftMs();
  });
  expect(overdrafts).toEqual([2_750, 950, 0]);
});
