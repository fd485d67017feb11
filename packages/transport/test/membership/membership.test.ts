import { createScope, idFromBytes, type PeerId, setLogSink, systemRuntime } from '@mosaik/primitives';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Membership } from '../../src/membership/membership.ts';
import type { MembershipPass } from '../../src/membership/pass.ts';
import { issueRevocation, type Revocation } from '../../src/membership/revocation.ts';
import { Revocations } from '../../src/membership/revocations.ts';
import { manualRuntime } from '../kit/manual-runtime.ts';
import { authority, Clock, HOUR_MS, member, membershipAt, NETWORK, NOW_MS, passOf } from './support.ts';

const DAY_MS = 24 * HOUR_MS;

it('passes share one frozen list of roles only if their roles are equal', async () => {
  const membership = membershipAt(new Clock());
  const rolesOf = async (index: number, roles: string[]): Promise<readonly string[] | undefined> => {
    const peer = idFromBytes<PeerId>(new Uint8Array(32).fill(index));
    await membership.admit(peer, (await passOf({ peer, roles })).bytes);
    return membership.passOf(peer)?.roles;
  };
  const first = await rolesOf(1, ['a', 'b']);
  expect(first).toEqual(['a', 'b']);
  expect(Object.isFrozen(first)).toBe(true);
  expect(await rolesOf(2, ['a', 'b'])).toBe(first);
  for (const [index, roles] of [[], ['a'], ['ab'], ['a,b'], ['a b']].entries())
    expect(await rolesOf(3 + index, roles)).toEqual(roles);
  await expect(passOf({ roles: ['a\nb'] })).rejects.toThrow('printable');
});

describe('a node whose clock is wrong', () => {
  it('refuses members only for as long as the clock is wrong, and reports the clock', async () => {
    const clock = new Clock();
    const membership = membershipAt(clock);
    const { bytes } = await passOf();
    clock.nowMs = NOW_MS + 365 * DAY_MS;
    expect(await membership.admit(member.peerId, bytes)).toMatchObject({
      code: 'expired',
      text: expect.stringMatching(/expired at 2027-.*the clock of this node shows 2028-/),
    });
    clock.nowMs = NOW_MS;
    expect(await membership.admit(member.peerId, bytes)).toBeUndefined();
  });

  it('accepts a pass that was issued in its future', async () => {
    const clock = new Clock();
    clock.nowMs = 0;
    const { bytes } = await passOf({ serial: NOW_MS });
    expect(await membershipAt(clock).admit(member.peerId, bytes)).toBeUndefined();
  });

  it('still knows the revocations after its clock was 23 hours ahead', async () => {
    const clock = new Clock();
    const membership = membershipAt(clock);
    const claims = { network: NETWORK, peer: member.peerId, serial: 1, expiresAtMs: NOW_MS + HOUR_MS };
    await membership.revoke((await issueRevocation(claims, authority)).bytes);
    const runtime = manualRuntime();
    await using scope = createScope({
      runtime,
      name: 'test',
      onError: (error) => expect.fail(error.message),
    });
    membership.start(scope);
    clock.nowMs += DAY_MS;
    await runtime.advance(2_000);
    clock.nowMs = NOW_MS;
    expect(await membership.admit(member.peerId, (await passOf()).bytes)).toMatchObject({ code: 'revoked' });
  });
});

describe('a node with a pass', () => {
  it('reports once each that the pass expires soon, has expired and is revoked', async () => {
    const clock = new Clock();
    const membership = membershipAt(clock, member.peerId);
    await membership.renew((await passOf({ expiresAtMs: NOW_MS + 90 * DAY_MS })).bytes);
    const runtime = manualRuntime();
    await using scope = createScope({
      runtime,
      name: 'test',
      onError: (error) => expect.fail(error.message),
    });
    membership.start(scope);
    const reports: string[] = [];
    const restore = setLogSink(({ message }) => void reports.push(message));
    for (const day of [0, 82, 84, 85, 91, 92]) {
      clock.nowMs = NOW_MS + day * DAY_MS;
      await runtime.advance(2_000);
    }
    await membership.renew((await passOf({ serial: 2, expiresAtMs: NOW_MS + 180 * DAY_MS })).bytes);
    await runtime.advance(2_000);
    const claims = { network: NETWORK, peer: member.peerId, serial: 2, expiresAtMs: NOW_MS + 180 * DAY_MS };
    await membership.revoke((await issueRevocation(claims, authority)).bytes);
    await runtime.advance(2_000);
    restore();
    expect(reports).toEqual([
      expect.stringMatching(
        /pass of this node expires at 2027-.*mosaik authority renew [0-9a-f]{64} --out FILE/,
      ),
      expect.stringContaining('Other nodes refuse this node'),
      expect.stringMatching(/pass of this node has been revoked.*mosaik authority issue/),
    ]);
  });
});

describe('the memory of a node', () => {
  it('is limited for refused peers', async () => {
    const membership = membershipAt(new Clock());
    for (let n = 0; n < 200; n++)
      await membership.admit(idFromBytes<PeerId>(systemRuntime.randomBytes(32)), undefined);
    expect(membership.refused.size).toBe(64);
  });

  it('contains passes and revocations without the rest of the buffer that they arrived in', async () => {
    const membership = membershipAt(new Clock());
    const within = (bytes: Uint8Array): Uint8Array => {
      const packet = Buffer.alloc(100_000);
      packet.set(bytes);
      return packet.subarray(0, bytes.length);
    };
    await membership.admit(member.peerId, within((await passOf()).bytes));
    const claims = { network: NETWORK, peer: authority.peerId, serial: 1, expiresAtMs: NOW_MS + HOUR_MS };
    await membership.revoke(within((await issueRevocation(claims, authority)).bytes));
    const kept = [membership.passOf(member.peerId), ...membership.revocations.value];
    expect(kept.map((each) => (each?.bytes.buffer.byteLength ?? 0) < 1_000)).toEqual([true, true]);
  });
});

describe('more revocations than a node stores', () => {
  const revocationOf = (serial: number): Revocation => ({
    authority: authority.peerId,
    network: NETWORK,
    peer: serial.toString(16).padStart(64, '0') as PeerId,
    serial,
    expiresAtMs: NOW_MS + HOUR_MS,
    bytes: new Uint8Array(),
  });
  const passWith = async (serial: number): Promise<MembershipPass> => ({
    ...(await passOf({ serial })),
    peer: revocationOf(serial).peer,
  });

  it('leave every revoked pass revoked, and newer passes valid', async () => {
    const revocations = new Revocations();
    for (let serial = 1; serial <= 4_100; serial++) revocations.add(revocationOf(serial));
    expect([...revocations].length).toBe(4_096);
    for (const serial of [1, 4, 5, 6, 4_100]) expect(revocations.covers(await passWith(serial))).toBe(true);
    expect(revocations.covers(await passOf({ serial: 4_101 }))).toBe(false);
    expect(revocations.isNew(revocationOf(4))).toBe(false);
    expect(revocations.isNew(revocationOf(4_101))).toBe(true);
  });

  it('do not affect the passes of another authority', async () => {
    const revocations = new Revocations();
    const stolen = 'a'.repeat(64) as PeerId;
    for (let serial = 1; serial <= 4_100; serial++)
      revocations.add({ ...revocationOf(serial), authority: stolen, serial: 2 ** 50 + serial });
    expect(revocations.covers(await passOf({ serial: 1 }))).toBe(false);
    expect(revocations.isNew(revocationOf(1))).toBe(true);
  });

  it('leave the same ones on each node, in whichever order they arrive', () => {
    const [ascending, descending] = [new Revocations(), new Revocations()];
    const all = Array.from({ length: 4_200 }, (_, n) => revocationOf(n));
    for (const each of all) if (ascending.isNew(each)) ascending.add(each);
    for (const each of all.reverse()) if (descending.isNew(each)) descending.add(each);
    expect(new Set(descending)).toEqual(new Set(ascending));
  });
});

describe('the authorities of a node', () => {
  it.each(['', 'zz', 'ab'.repeat(31), 'AB'.repeat(32), undefined])('are refused when one is %j', (key) => {
    const authorities = [authority.peerId, key as PeerId];
    const options = { network: NETWORK, self: member.peerId, runtime: new Clock(), verify: async () => true };
    expect(() => new Membership({ ...options, authorities })).toThrow('authorities must be public keys');
  });
});

it('a listener that throws does not keep the end of a pass from other listeners', async () => {
  const membership = membershipAt(new Clock());
  await membership.admit(member.peerId, (await passOf()).bytes);
  const calls: string[] = [];
  onTestFinished(setLogSink(({ message }) => void calls.push(message)));
  membership.onEnded(() => {
    throw new Error('bad listener');
  });
  membership.onEnded((peer) => calls.push(peer));
  const claims = { network: NETWORK, peer: member.peerId, serial: 1, expiresAtMs: NOW_MS + HOUR_MS };
  await membership.revoke((await issueRevocation(claims, authority)).bytes);
  const runtime = manualRuntime();
  await using scope = createScope({ runtime, name: 'test', onError: (error) => expect.fail(error.message) });
  membership.start(scope);
  await runtime.advance(2_000);
  expect(calls).toEqual([expect.stringContaining('bad listener'), member.peerId]);
});

it('passes are examined only after one has expired or a revocation has arrived, and each ends in time', async () => {
  const clock = new Clock();
  const membership = membershipAt(clock);
  const runtime = manualRuntime();
  await using scope = createScope({ runtime, name: 'test', onError: (error) => expect.fail(error.message) });
  membership.start(scope);
  let ended: PeerId[] = [];
  membership.onEnded((peer) => ended.push(peer));
  const endedAt = async (nowMs: number): Promise<PeerId[]> => {
    clock.nowMs = nowMs;
    ended = [];
    await runtime.advance(1_000);
    return ended;
  };
  const admit = async (hours: number): Promise<PeerId> => {
    const peer = idFromBytes<PeerId>(new Uint8Array(32).fill(hours));
    await membership.admit(peer, (await passOf({ peer, expiresAtMs: NOW_MS + hours * HOUR_MS })).bytes);
    expect(await endedAt(NOW_MS)).toEqual([]);
    return peer;
  };
  const [revoked, late, early] = [await admit(3), await admit(2), await admit(1)];
  using covers = vi.spyOn(Revocations.prototype, 'covers');
  expect(await endedAt(NOW_MS + HOUR_MS + 3_000)).toEqual([]);
  expect(covers).not.toHaveBeenCalled();
  expect(await endedAt(NOW_MS + HOUR_MS + 3_001)).toEqual([early]);
  const claims = { network: NETWORK, peer: revoked, serial: 1, expiresAtMs: NOW_MS + DAY_MS };
  await membership.revoke((await issueRevocation(claims, authority)).bytes);
  // The clock was set back.
  expect(await endedAt(0)).toEqual([revoked]);
  covers.mockClear();
  expect(await endedAt(NOW_MS + 2 * HOUR_MS)).toEqual([]);
  expect(covers).not.toHaveBeenCalled();
  expect(await endedAt(NOW_MS + DAY_MS)).toEqual([late]);
});

it('other events run while many revocations are added, and their list changes once', async () => {
  const membership = membershipAt(new Clock());
  await membership.admit(member.peerId, (await passOf()).bytes);
  const claims = { network: NETWORK, peer: member.peerId, expiresAtMs: NOW_MS };
  const issued = Array.from({ length: 20 }, (_, index) =>
    issueRevocation({ ...claims, serial: index + 1 }, authority),
  );
  const all = (await Promise.all(issued)).map(({ bytes }) => bytes);
  let nowMs = 0;
  const validity: boolean[] = [];
  const yieldTo = (callback: () => void): void => {
    validity.push(membership.hasValidPass(member.peerId));
    systemRuntime.yieldTo(callback);
  };
  const runtime = { ...systemRuntime, now: () => nowMs++, yieldTo };
  await using scope = createScope({ runtime, name: 'test', onError: () => {} });
  for await (const _ of membership.revokeAll(all, scope)) expect(membership.revocations.value).toEqual([]);
  expect(validity).toEqual([false, false, false, false]);
  expect(membership.revocations.value).toMatchObject([{ serial: 20 }]);
});

it('the revocation of a known member is added before the others of its list', async () => {
  const membership = membershipAt(new Clock());
  await membership.admit(member.peerId, (await passOf()).bytes);
  const claims = { network: NETWORK, serial: 1, expiresAtMs: NOW_MS };
  const issued = [authority, member].map(({ peerId: peer }) =>
    issueRevocation({ ...claims, peer }, authority),
  );
  const all = (await Promise.all(issued)).map(({ bytes }) => bytes);
  await using scope = createScope({ runtime: systemRuntime, name: 'test', onError: () => {} });
  const added = await Array.fromAsync(membership.revokeAll(all, scope));
  expect(added).toEqual(all.toReversed().map((bytes) => [bytes, 'new']));
});
