import { TimeoutError } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import {
  type HelperScript,
  type PingScript,
  peerNamed,
  refused,
  ScriptedHost,
  version,
} from './scripted-host.ts';

const names = (count: number): string[] => Array.from({ length: count }, (_, index) => `peer${index}`);
const target = peerNamed('target');

describe('the rotation', () => {
  it.each([1, 2, 3, 8, 40])(
    'probes the same three of %i neighbours at least once per interval, at different times',
    async (count) => {
      const host = new ScriptedHost(names(count));
      await host.run(async () => {
        host.detector.start();
        await host.world.sleep(20_000);
      });
      const watched = host.links.filter((peer) => host.of('ping', peer).length > 0);
      expect(watched).toHaveLength(Math.min(count, 3));
      for (const peer of watched) {
        const times = host.of('ping', peer).map((act) => act.atMs);
        const gaps = times.slice(1).map((time, index) => time - times[index]!);
        expect(times[0]).toBeLessThanOrEqual(1000);
        expect(Math.max(...gaps)).toBeLessThanOrEqual(1000.001);
        expect(times.length).toBeLessThanOrEqual(20_000 / 900 + 1);
      }
      const all = host.of('ping').map((act) => act.atMs);
      const closest = Math.min(...all.slice(1).map((time, index) => time - all[index]!));
      expect(closest).toBeGreaterThanOrEqual(900 / watched.length - 0.001);
    },
  );

  it.each([0, 3])(
    'calls beforeSleep at least every 4 s, with %i neighbours and rare probes',
    async (count) => {
      const host = new ScriptedHost(names(count), { probeIntervalMs: 60_000 });
      const times: number[] = [];
      Object.assign(host, { beforeSleep: () => times.push(host.nowMs) });
      await host.run(async () => {
        host.detector.start();
        await host.world.sleep(120_000);
      });
      const gaps = [...times, 120_000].map((time, index) => time - (times[index - 1] ?? 0));
      expect(Math.max(...gaps)).toBeLessThanOrEqual(4_000.001);
    },
  );

  it('replaces neighbours that disconnect', async () => {
    const host = new ScriptedHost(names(3));
    await host.run(async () => {
      host.detector.start();
      await host.world.sleep(5300);
      host.links = host.links.filter((peer) => peer !== peerNamed('peer0'));
      host.add('x');
      const sinceMs = host.nowMs;
      await host.world.sleep(2000);
      const recent = host.of('ping').filter((act) => act.atMs > sinceMs);
      expect(new Set(recent.map((act) => act.peer))).toEqual(new Set(host.links));
    });
  });

  it('includes all neighbours while a peer is suspected', async () => {
    const host = new ScriptedHost(names(8));
    host.add('target', false);
    host.pings.set(target, 'silent');
    await host.run(async () => {
      host.detector.start();
      await host.world.sleep(3_000);
      host.detector.receive({ kind: 'suspect', peer: target, version: version(0), by: peerNamed('peer0') });
      const sinceMs = host.nowMs;
      await host.world.sleep(1_300);
      const recent = host.of('ping').filter((act) => act.atMs >= sinceMs && act.peer !== target);
      expect(new Set(recent.map((act) => act.peer))).toEqual(new Set(host.links));
    });
  });

  it('ignores peers that are not in the catalog', async () => {
    const host = new ScriptedHost(['a', 'target']);
    host.versions.delete(target);
    await host.run(async () => {
      host.detector.start();
      await host.world.sleep(5000);
    });
    expect(host.of('ping', target)).toEqual([]);
  });
});

describe('a neighbour that probes this node', () => {
  it('need not be probed', async () => {
    const host = new ScriptedHost(names(3));
    const [asks, ...others] = host.links;
    await host.run(async () => {
      host.detector.start();
      for (let second = 0; second < 20; second++) {
        host.detector.onPing(asks!, 1);
        await host.world.sleep(895);
      }
    });
    expect(host.of('ping', asks!).length).toBeLessThanOrEqual(1);
    for (const other of others) expect(host.of('ping', other).length).toBeGreaterThanOrEqual(17);
  });

  it('is probed in return, and continues to be when it has stopped', async () => {
    const host = new ScriptedHost(names(8));
    await host.run(async () => {
      host.detector.start();
      await host.world.sleep(2_000);
      const other = host.links.find((peer) => host.detector.watchedWith(peer) === 0)!;
      host.detector.onPing(other, 0);
      expect(host.detector.watchedWith(other)).toBe(0);
      host.detector.onPing(other, 1);
      await host.world.sleep(10_000);
      expect(host.of('ping', other).length).toBeGreaterThanOrEqual(9);
    });
  });

  it('is no longer watched if both sides watch more than three neighbours', async () => {
    const host = new ScriptedHost(names(8));
    await host.run(async () => {
      host.detector.start();
      const [first, ...others] = host.links.filter((peer) => host.detector.watchedWith(peer) === 0);
      expect(host.detector.onPing(first!, 3)).toBe(4);
      expect(host.detector.onPing(first!, 4)).toBe(4);
      expect(host.detector.watchedWith(first!)).toBe(0);
      expect(host.detector.onPing(others[0]!, 1)).toBe(4);
      host.detector.onAnswer(others[0]!, 4, 3);
      expect(host.detector.watchedWith(others[0]!)).toBe(4);
      host.detector.onAnswer(others[0]!, 4, 4);
      expect(host.detector.watchedWith(others[0]!)).toBe(0);
    });
  });

  it.each(names(20))('is probed within one interval of its last probe (%s)', async (seed) => {
    const host = new ScriptedHost([...names(2), seed]);
    const asks = peerNamed(seed);
    await host.run(async () => {
      host.detector.start();
      for (let times = 0; times < 10; times++) {
        await host.world.sleep(100 + 1500 * host.world.runtime.random());
        host.detector.onPing(asks, 1);
        const heardAtMs = host.nowMs;
        const ping = await host.next('ping', asks);
        expect(ping.atMs - heardAtMs).toBeLessThanOrEqual(1000.001);
      }
    });
  });

  it('is still probed by a node in poor health', async () => {
    const host = new ScriptedHost(['target', 'a', 'b']);
    // If all answers are late, this node is probably slow itself.
    for (const peer of host.links) host.pings.set(peer, 700);
    await host.run(async () => {
      host.detector.start();
      await host.next('ping', target);
      await host.world.sleep(800);
      expect(host.detector.health).toBeGreaterThan(0);
      const sinceMs = host.nowMs;
      for (let times = 0; times < 20; times++) {
        host.detector.onPing(target, 1);
        await host.world.sleep(500);
      }
      expect(host.of('ping', target).filter((act) => act.atMs > sinceMs).length).toBeGreaterThanOrEqual(5);
    });
  });
});

describe('a probe', () => {
  it('uses three other neighbours when the direct ping is not answered in time', async () => {
    const host = new ScriptedHost([...names(8), 'target']);
    host.pings.set(target, 'silent');
    await host.run(async () => {
      host.detector.start();
      const ping = await host.next('ping', target);
      await host.world.sleep(600);
      const asked = host.of('pingThrough', target);
      expect(asked.map((act) => act.atMs - ping.atMs)).toEqual([500, 500, 500]);
      expect(new Set(asked.map((act) => act.helper)).size).toBe(3);
      expect(asked.some((act) => act.helper === target || act.helper === host.self)).toBe(false);
    });
  });

  it('uses other members if there are too few neighbours', async () => {
    const host = new ScriptedHost(['a', 'target']);
    const others = ['m1', 'm2', 'm3', 'm4'].map((name) => host.add(name, false));
    host.pings.set(target, 'silent');
    await host.run(async () => {
      host.detector.start();
      await host.next('ping', target);
      await host.world.sleep(600);
      const asked = host.of('pingThrough', target).map((act) => act.helper!);
      expect(asked[0]).toBe(peerNamed('a'));
      expect(others).toEqual(expect.arrayContaining(asked.slice(1)));
      expect(new Set(asked).size).toBe(3);
    });
  });

  const table: readonly {
    readonly ping: PingScript;
    readonly helpers: HelperScript;
    readonly suspectAfterMs: number | undefined;
    readonly health: number;
  }[] = [
    { ping: 5, helpers: 'no', suspectAfterMs: undefined, health: 0 },
    { ping: 499, helpers: 'no', suspectAfterMs: undefined, health: 0 },
    { ping: 700, helpers: 'no', suspectAfterMs: undefined, health: 1 },
    { ping: 'silent', helpers: 'yes', suspectAfterMs: undefined, health: 1 },
    { ping: 'silent', helpers: 'no', suspectAfterMs: 1000, health: 0 },
    { ping: 'silent', helpers: 'silent', suspectAfterMs: 1000, health: 3 },
    { ping: 'silent', helpers: 'fails', suspectAfterMs: 1000, health: 3 },
    { ping: refused(), helpers: 'no', suspectAfterMs: 12, health: 0 },
    { ping: refused(), helpers: 'yes', suspectAfterMs: undefined, health: 1 },
    { ping: refused(), helpers: 'fails', suspectAfterMs: 2, health: 3 },
    { ping: new TimeoutError('a dial', 20), helpers: 'no', suspectAfterMs: 12, health: 0 },
  ];

  it.each(table)(
    'of a peer with $ping, helpers $helpers',
    async ({ ping, helpers, suspectAfterMs, health }) => {
      // No other probe ends in between and changes the health. A suspected peer is probed again after 1000 ms.
      const host = new ScriptedHost(['target'], { probeIntervalMs: 5000 });
      for (const name of ['a', 'b', 'c']) host.helpers.set(host.add(name, false), helpers);
      host.pings.set(target, ping);
      await host.run(async () => {
        host.detector.start();
        const { atMs } = await host.next('ping', target);
        await host.world.sleep(1001);
        expect(host.of('suspect', target).map((act) => Math.round(act.atMs - atMs))).toEqual(
          suspectAfterMs === undefined ? [] : [suspectAfterMs],
        );
        expect(host.detector.health).toBe(health);
        expect(host.detector.suspects).toEqual(suspectAfterMs === undefined ? [] : [target]);
      });
    },
  );

  it('starts again if it finds an older entry after a newer one has arrived', async () => {
    const host = new ScriptedHost(['target', 'a', 'b']);
    host.pings.set(target, 'silent');
    await host.run(async () => {
      host.detector.start();
      const { atMs } = await host.next('ping', target);
      await host.world.sleep(800);
      host.versions.set(target, version(1));
      host.detector.onEntry(target, version(1));
      await host.world.sleep(300);
      expect(host.of('suspect')).toEqual([]);
      expect(host.of('ping', target).map((act) => act.atMs - atMs)).toEqual([0, 1000]);
      expect((await host.next('suspect', target)).atMs - atMs).toBe(2000);
    });
  });

  it('waits up to four times longer, the less healthy this node is', async () => {
    const host = new ScriptedHost(['target'], { probeIntervalMs: 20_000, suspicionMs: 60_000 });
    for (const name of ['a', 'b', 'c']) host.helpers.set(host.add(name, false), 'fails');
    host.pings.set(target, 'silent');
    const waits: number[] = [];
    await host.run(async () => {
      host.detector.start();
      for (let round = 0; round < 4; round++) {
        const { atMs } = await host.next('ping', target);
        waits.push((await host.next('pingThrough', target)).atMs - atMs);
        await host.world.sleep(100);
      }
      expect(host.detector.health).toBe(8);
    });
    expect(waits).toEqual([500, 2000, 2000, 2000]);
  });

  it('is limited to 64 at a time; the others wait, and none is lost', async () => {
    const host = new ScriptedHost([]);
    const peers = names(200).map((name) => host.add(name, false));
    for (const peer of peers) host.pings.set(peer, 'silent');
    let most = 0;
    await host.run(async () => {
      host.detector.start();
      for (const peer of peers) host.detector.onConnectionLost(peer);
      for (let turn = 0; turn < 80; turn++) {
        most = Math.max(most, host.pendingPings);
        await host.world.sleep(100);
      }
    });
    expect(most).toBe(64);
    expect(new Set(host.of('suspect').map((act) => act.peer)).size).toBe(200);
  });
});

describe('the end of the scope', () => {
  it('ends all probes, and leaves no timer', async () => {
    const host = new ScriptedHost([...names(6), 'target']);
    host.pings.set(target, 'silent');
    await host.run(async () => {
      host.detector.start();
      await host.next('suspect', target);
      await host.world.sleep(1200);
      host.detector.receive({ kind: 'suspect', peer: host.self, version: version(0), by: target });
      expect(host.pendingTimers).toBeGreaterThan(0);
      await host.scope.close();
      expect(host.scope.running).toEqual([]);
      expect([host.pendingTimers, host.pendingPings]).toEqual([0, 0]);
      const done = host.acts.length;
      host.detector.onConnectionLost(target);
      host.detector.receive({ kind: 'dead', peer: target, version: version(0), by: peerNamed('peer0') });
      await host.world.sleep(10_000);
      expect(host.acts.length).toBe(done);
      expect(host.pendingTimers).toBe(0);
    });
  });
});

it.each([
  { what: 'is probed again if it only announces itself', announced: version(1), isProbed: true },
  { what: 'is not probed again if it has restarted', announced: version(0, 2), isProbed: false },
])('a peer whose connection was lost $what', async ({ announced, isProbed }) => {
  const host = new ScriptedHost(names(3));
  host.add('target', false);
  host.pings.set(target, refused());
  await host.run(async () => {
    host.detector.start();
    host.detector.onConnectionLost(target);
    await host.next('suspect', target);
    host.versions.set(target, announced);
    host.detector.onEntry(target, announced);
    const sinceMs = host.nowMs;
    await host.world.sleep(20_000);
    expect(host.of('ping', target).some(({ atMs }) => atMs > sinceMs)).toBe(isProbed);
  });
});
