import { isLongSimulation } from '@mosaik/testing/seeds';
import { describe, expect, it } from 'vitest';
import { detectionBoundMs, detectorDefaults } from '../../src/detector/create-detector.ts';
import { Mesh, type MeshOptions } from './mesh.ts';

const HOUR_MS = 3_600_000;
const QUIET_MS = isLongSimulation ? HOUR_MS : HOUR_MS / 20;
const CRASHES = isLongSimulation ? 200 : 15;
const STALLS = isLongSimulation ? 100 : 15;
const lossy: Omit<MeshOptions, 'seed'> = { nodes: 50, asksFor: 3, lateShare: 0.01 };

const seeds = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);

const quantile = (values: readonly number[], share: number): number =>
  values.toSorted((a, b) => a - b)[Math.min(values.length - 1, Math.floor(share * values.length))] ??
  Number.NaN;

const summary = (values: readonly number[]): string =>
  [0.5, 0.99, 1].map((share) => quantile(values, share).toFixed(0)).join(' / ');

/** Starts a mesh, runs a test with it, and closes it. */
async function inMesh(options: MeshOptions, during: (mesh: Mesh) => Promise<void>): Promise<Mesh> {
  const mesh = new Mesh(options);
  await mesh.world.run(
    async () => {
      mesh.start();
      await during(mesh);
      await mesh.close();
    },
    { maxVirtualMs: 2 * HOUR_MS },
  );
  return mesh;
}

describe('fifty detectors, 1 % of all messages a second late', () => {
  it(`declare no peer dead in ${QUIET_MS / 60_000} minutes`, { timeout: 300_000 }, async () => {
    const mesh = await inMesh({ ...lossy, seed: 1 }, ({ world }) => world.sleep(QUIET_MS));
    const probes = mesh.nodes.reduce((sum, node) => sum + node.answers, 0);
    console.log(
      `${QUIET_MS / 60_000} minutes of 50 nodes: ${probes} probes answered, ${mesh.messages} messages, ` +
        `${mesh.suspicions} suspicions, ${mesh.deaths.length} deaths`,
    );
    expect(mesh.deaths).toEqual([]);
  });

  it('notice a silent crash within 5 s', { tags: 'slow', timeout: 300_000 }, async () => {
    const first: number[] = [];
    const neighbours: number[] = [];
    const allNodes: number[] = [];
    for (const seed of seeds(CRASHES)) {
      let crashedAtMs = 0;
      const mesh = await inMesh({ ...lossy, seed }, async ({ world, nodes }) => {
        await world.sleep(2000 + 1000 * world.runtime.random());
        nodes[0]!.host.crash({ mode: 'powerLoss' });
        crashedAtMs = world.now;
        await world.sleep(8000);
      });
      const victim = mesh.nodes[0]!;
      const deaths = mesh.deaths.filter((death) => death.peer === victim.self);
      expect(mesh.deaths.length, `false deaths with seed ${seed}`).toBe(deaths.length);
      const after = deaths.map((death) => death.atMs - crashedAtMs);
      expect(new Set(deaths.map(({ by }) => by)).size, `seed ${seed}`).toBe(49);
      first.push(Math.min(...after));
      neighbours.push(Math.max(...deaths.map((d, i) => (victim.links.has(d.by.self) ? after[i]! : 0))));
      allNodes.push(Math.max(...after));
    }
    const bound = detectionBoundMs(detectorDefaults);
    console.log(
      `a silent crash, ${CRASHES} seeds, p50 / p99 / max in ms: first ${summary(first)}, ` +
        `all neighbours ${summary(neighbours)}, allNodes ${summary(allNodes)}; bound ${bound}`,
    );
    expect(Math.max(...first)).toBeLessThanOrEqual(bound);
    expect(Math.max(...neighbours)).toBeLessThanOrEqual(5000);
  });

  it('declare no peer dead while they are suspended', { tags: 'slow', timeout: 300_000 }, async () => {
    let own = 0;
    let others = 0;
    for (const seed of seeds(STALLS)) {
      const mesh = await inMesh({ ...lossy, seed }, async ({ world, nodes }) => {
        await world.sleep(2000 + 1000 * world.runtime.random());
        nodes[0]!.host.stall(3000);
        await world.sleep(10_000);
      });
      const stalled = mesh.nodes[0]!;
      own += mesh.deaths.filter((death) => death.by === stalled || death.peer !== stalled.self).length;
      others += mesh.deaths.some((death) => death.peer === stalled.self) ? 1 : 0;
      expect(stalled.held.size).toBe(50);
      expect(mesh.nodes.every((node) => node.held.has(stalled.self))).toBe(true);
    }
    console.log(
      `a stall of 3 s, ${STALLS} seeds: ${own} declared dead by it, itself declared dead in ${others}`,
    );
    expect(own).toBe(0);
  });

  it('wait for a peer that is suspended for 2 s', { timeout: 300_000 }, async () => {
    let suspicions = 0;
    for (const seed of seeds(STALLS)) {
      const mesh = await inMesh({ ...lossy, seed }, async ({ world, nodes }) => {
        await world.sleep(2000 + 1000 * world.runtime.random());
        nodes[0]!.host.stall(2000);
        await world.sleep(8000);
      });
      suspicions += mesh.suspicions;
      expect(mesh.deaths, `seed ${seed}`).toEqual([]);
    }
    console.log(`a stall of 2 s, ${STALLS} seeds: ${suspicions} suspicions, 0 deaths`);
  });
});
