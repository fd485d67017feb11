import { systemRuntime } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { decodeBondMessage, encodeBondMessage } from '../../src/bonds/codec.ts';
import { Heartbeat } from '../../src/bonds/heartbeat.ts';
import { bondSettings } from '../../src/bonds/options.ts';
import { bulkProtocol } from '../../src/bonds/protocol.ts';
import { approach, HELLO, joinWith, proofFor } from './scene.ts';

const INTERVAL_MS = 250;
const BEAT = encodeBondMessage({ kind: 'beat' });

describe('heartbeats', () => {
  it('of an idle bond are sent at intervals that vary by ± 10 %, and without extra ones', () =>
    approach(async (scene) => {
      const { world, link } = scene;
      await link.send(HELLO);
      const bulkLink = await scene.transport.open(scene.victim, bulkProtocol);
      await bulkLink.send(scene.theirs.token);
      await link.send(joinWith(proofFor(scene, 'dialler')));
      /** Time between two heartbeats without another message in between. */
      const intervals: number[] = [];
      const reading = (async () => {
        let lastBeatMs: number | undefined;
        for await (const bytes of link) {
          const isBeat = decodeBondMessage(bytes).kind === 'beat';
          if (isBeat && lastBeatMs !== undefined) intervals.push(world.now - lastBeatMs);
          lastBeatMs = isBeat ? world.now : undefined;
        }
      })();
      for (let beat = 0; beat < 150; beat++) {
        await link.send(BEAT);
        await world.sleep(400);
      }
      link.abort();
      await reading.catch(() => {});
      expect(intervals.length).toBeGreaterThan(180);
      const [least, most] = [Math.min(...intervals), Math.max(...intervals)];
      expect(least).toBeGreaterThanOrEqual(0.9 * INTERVAL_MS - 5);
      expect(most).toBeLessThanOrEqual(1.1 * INTERVAL_MS + 5);
      expect(least).toBeLessThan(0.95 * INTERVAL_MS);
      expect(most).toBeGreaterThan(1.05 * INTERVAL_MS);
    }));

  it.each([
    [0, 250],
    [0.5, 262.5],
    [0.999_999, 275],
  ])('are due after 250 to 275 ms, at random: %d gives %d', (chance, dueMs) => {
    let nowMs = 0;
    const sentAtMs: number[] = [];
    const pulse = new Heartbeat({
      runtime: { ...systemRuntime, now: () => nowMs, random: () => chance },
      settings: bondSettings(),
      beat: () => sentAtMs.push(nowMs),
    });
    pulse.watch(false);
    for (; nowMs < 1_000; nowMs = pulse.tickDueAtMs) pulse.tick();
    const [first = 0, second = 0] = sentAtMs;
    expect(Math.abs(second - first - dueMs)).toBeLessThanOrEqual(1);
  });

  it('answer those of the peer at once, so that an idle process wakes up only once for both', () =>
    approach(async (scene) => {
      const { world, link } = scene;
      await link.send(HELLO);
      const bulkLink = await scene.transport.open(scene.victim, bulkProtocol);
      await bulkLink.send(scene.theirs.token);
      await link.send(joinWith(proofFor(scene, 'dialler')));
      let sentAtMs = 0;
      const delaysMs: number[] = [];
      const reading = (async () => {
        for await (const bytes of link)
          if (decodeBondMessage(bytes).kind === 'beat') delaysMs.push(world.now - sentAtMs);
      })();
      for (let beat = 0; beat < 100; beat++) {
        sentAtMs = world.now;
        await link.send(BEAT);
        await world.sleep(240);
      }
      link.abort();
      await reading.catch(() => {});
      expect(delaysMs.length).toBeGreaterThan(90);
      expect(Math.max(...delaysMs.slice(-50))).toBeLessThan(10);
    }));

  it('do not report silence after a suspension that began long before the deadline', () => {
    let nowMs = 0;
    const runtime = { ...systemRuntime, now: () => nowMs };
    const heartbeat = new Heartbeat({ runtime, settings: bondSettings(), beat: () => {} });
    heartbeat.watched(false);
    const { tickDueAtMs } = heartbeat;
    nowMs = 10_000;
    heartbeat.suspended(nowMs - tickDueAtMs);
    expect(heartbeat.takeSilence(nowMs)).toBe(false);
    nowMs = heartbeat.tickDueAtMs;
    expect(heartbeat.takeSilence(nowMs)).toBe(true);
    expect(heartbeat.silentMs).toBe(500);
  });

  it('detect a silent peer even if every timer of this process is late', () => {
    let nowMs = 0;
    const heartbeat = new Heartbeat({
      runtime: { ...systemRuntime, now: () => nowMs },
      settings: bondSettings(),
      beat: () => {},
    });
    for (let tick = 0; tick < 4; tick++) {
      expect(heartbeat.isSilent).toBe(false);
      nowMs += 125 + 10_000;
      heartbeat.suspended(10_000);
      heartbeat.takeSilence(nowMs);
    }
    expect(heartbeat.isSilent).toBe(true);
    expect(heartbeat.silentMs).toBe(500);
  });
});
