import type { PeerId } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import type { Rumour } from '../../src/detector/contract.ts';
import { peerNamed, refused, ScriptedHost, version } from './scripted-host.ts';

/** Adds members that are no neighbours and do not answer. */
function addSilent(host: ScriptedHost, name: string, count: number): PeerId[] {
  const peers = Array.from({ length: count }, (_, index) => host.add(`${name} ${index}`, false));
  for (const peer of peers) host.pings.set(peer, 'silent');
  return peers;
}

function spread(host: ScriptedHost, peers: readonly PeerId[], kind: Rumour['kind'] = 'suspect'): void {
  for (const peer of peers) host.detector.receive({ kind, peer, version: version(0), by: peerNamed('a') });
}

function refute(host: ScriptedHost, peers: readonly PeerId[]): void {
  for (const peer of peers) {
    host.versions.set(peer, version(1));
    host.detector.onEntry(peer, version(1));
  }
}

function raiseFalseAlarms(host: ScriptedHost, count = 5): void {
  const peers = addSilent(host, `slow at ${host.nowMs}`, count);
  spread(host, peers);
  refute(host, peers);
}

describe('a node without several false alarms', () => {
  it('removes 50 failed peers as quickly as one', async () => {
    const host = new ScriptedHost(['a']);
    await host.run(async () => {
      raiseFalseAlarms(host, 3);
      spread(host, addSilent(host, 'failed', 50));
      await host.world.sleep(2_501);
      expect(host.of('declareDead')).toHaveLength(50);
    });
  });

  it('assumes no overload because of restarted peers, or of three that are slow again and again', async () => {
    const host = new ScriptedHost(['a']);
    await host.run(async () => {
      const restarted = addSilent(host, 'restarted', 20);
      spread(host, restarted);
      for (const peer of restarted) host.detector.onEntry(peer, { start: version(0).start + 1, update: 0 });
      for (let round = 0; round < 100; round++) {
        const slow = addSilent(host, 'slow', 3);
        spread(host, slow);
        refute(host, slow);
        expect(host.detector.isOverloaded).toBe(false);
        await host.world.sleep(1_000);
      }
    });
  });

  it('stops dialling a peer that has refuted a rumour', async () => {
    const host = new ScriptedHost(['a']);
    await host.run(async () => {
      const peers = addSilent(host, 'slow', 1);
      spread(host, peers);
      await host.next('ping');
      refute(host, peers);
      await host.world.sleep(10_000);
      expect(host.of('ping')).toHaveLength(1);
      expect(host.of('declareDead')).toEqual([]);
    });
  });
});

describe('a node after several false alarms', () => {
  it('dials few of 50 suspected peers, and removes all of them when the overload has ended', async () => {
    const host = new ScriptedHost(['a']);
    await host.run(async () => {
      raiseFalseAlarms(host);
      spread(host, addSilent(host, 'failed', 50));
      await host.world.sleep(4_900);
      expect(host.of('ping')).toHaveLength(1);
      expect(host.detector.takeDial()).toBe(false);
      await host.world.sleep(2_000);
      expect(host.of('declareDead')).toHaveLength(50);
    });
  });

  it('removes peers that another node has declared dead while the overload lasts', async () => {
    const host = new ScriptedHost(['a']);
    await host.run(async () => {
      raiseFalseAlarms(host);
      spread(host, addSilent(host, 'suspected', 200));
      const failed = addSilent(host, 'failed', 10);
      spread(host, failed, 'dead');
      for (let second = 0; second < 15; second++) {
        await host.world.sleep(1_000);
        raiseFalseAlarms(host);
      }
      expect(failed.filter((peer) => host.versions.has(peer))).toEqual([]);
      expect(host.of('ping').length).toBeLessThan(20);
    });
  });

  it('removes 30 killed processes within 2 s', async () => {
    const host = new ScriptedHost(['a', 'b', 'c']);
    await host.run(async () => {
      raiseFalseAlarms(host);
      for (const peer of addSilent(host, 'killed', 30)) {
        host.pings.set(peer, refused());
        host.detector.onConnectionLost(peer);
      }
      await host.world.sleep(2_000);
      expect(host.of('declareDead')).toHaveLength(30);
    });
  });

  it('probes a suspected neighbour at once', async () => {
    const host = new ScriptedHost(['a', 'b', 'c', 'd']);
    await host.run(async () => {
      raiseFalseAlarms(host);
      spread(host, host.links);
      expect(host.of('ping')).toHaveLength(4);
    });
  });
});

it('a node that stalls again and again dials few of the peers whose connections it has lost', async () => {
  const host = new ScriptedHost([]);
  await host.run(async () => {
    host.detector.start();
    for (let stall = 0; stall < 6; stall++) {
      host.process.stall(1_500);
      await host.world.sleep(1_510);
    }
    for (const peer of addSilent(host, 'lost', 50)) host.detector.onConnectionLost(peer);
    expect(host.of('ping')).toHaveLength(1);
    host.process.stall(3_000);
    await host.world.sleep(3_001);
    // The running probe continues with a new timeout.
    expect([host.of('ping').length, host.pendingPings]).toEqual([1, 1]);
    expect(host.of('pingThrough')).toEqual([]);
  });
});
