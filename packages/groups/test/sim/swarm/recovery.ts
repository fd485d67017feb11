import { randomInt, sample } from '@mosaik/primitives';
import { simulated } from '@mosaik/raft-log/simulated';
import { keyValue } from '@mosaik/state-machine';
import type { Disk, Host } from '@mosaik/testing';
import {
  continueGroup,
  inspectSurvivor,
  RecoveryError,
  recoverGroup,
  type SurvivingLog,
} from '../../../src/recovery.ts';
import type { Nodes } from './nodes.ts';

interface Survivor {
  readonly index: number;
  readonly log: SurvivingLog;
}

/**
 * Restarts the group from one log while clients send commands, as the operations guide describes: the log with the latest entry, which has all
 * acknowledged commands. The recovery is interrupted by a loss of power. Of the other voters, a majority has lost its disks, and the others return
 * with their logs.
 */
export async function recoverNodes(nodes: Nodes): Promise<void> {
  const { world, size } = nodes;
  const { runtime } = world;
  const indices = sample(runtime, [...Array(size).keys()], size);
  for (const index of indices) nodes.take(index)?.host.crash({ mode: 'kill' });
  world.faults.clear();
  const survivor = await latest(nodes, indices);
  nodes.note(`restart the group from the log of n${survivor.index}`);
  await recover(nodes, survivor);
  await nodes.restart(survivor.index);
  let returning = Math.floor((survivor.log.voters.length - 1) / 2);
  for (const index of indices) {
    if (index === survivor.index) continue;
    await world.sleep(runtime.random() * 500);
    if (returning-- <= 0) nodes.replaceDisk(index);
    await nodes.restart(index);
  }
}

/** Returns the log that ends last. An observer cannot lead the group alone. */
async function latest(nodes: Nodes, indices: readonly number[]): Promise<Survivor> {
  const { world, plan } = nodes;
  const survivors: Survivor[] = [];
  for (const index of indices) {
    if (plan.preferences[index] === 'observer') continue;
    const host = world.hosts[index] as Host;
    host.restart();
    const from = simulated(nodes.disk(index) as Disk);
    survivors.push({ index, log: await inspectSurvivor({ from, runtime: world.runtime }) });
    host.crash({ mode: 'kill' });
  }
  survivors.sort(({ log: a }, { log: b }) => b.last.term - a.last.term || b.last.index - a.last.index);
  return survivors[0] as Survivor;
}

/** Recovers a log, in its place or as a copy that then replaces it. */
async function recover(nodes: Nodes, { index, log }: Survivor): Promise<void> {
  const { world, plan } = nodes;
  const { runtime } = world;
  const host = world.hosts[index] as Host;
  const disk = nodes.disk(index) as Disk;
  const isInPlace = runtime.random() < 0.5;
  const run = async (): Promise<void> => {
    const from = simulated(disk);
    if (isInPlace)
      await continueGroup({ storage: from, group: log.group, machine: keyValue<number>(), runtime });
    else await recoverGroup({ from, to: simulated(disk, { name: 'copy' }), runtime });
  };
  let isDone = false;
  host.restart();
  void run().then(() => {
    isDone = true;
  });
  await world.sleep(randomInt(runtime, 8) * plan.syncMs);
  host.crash({ mode: 'powerLoss' });
  host.restart();
  if (!isDone) await run().catch(acceptComplete);
  if (!isInPlace) {
    const mount = disk.mount();
    for (const ending of ['', '-mark']) {
      mount.remove(`log${ending}`);
      mount.rename(`copy${ending}`, `log${ending}`);
    }
    await mount.sync();
  }
  host.crash({ mode: 'powerLoss' });
}

/** The power may fail when the last write of a recovery is durable, but not confirmed yet (seed 2108351345). The copy is complete then. */
function acceptComplete(thrown: unknown): void {
  if (!(thrown instanceof RecoveryError && thrown.message.includes('contains a complete log'))) throw thrown;
}
