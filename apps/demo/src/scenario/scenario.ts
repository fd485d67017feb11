import { setTimeout as sleep } from 'node:timers/promises';
import type { Status } from '../contract.ts';
import { nowMs } from '../journal.ts';
import type { Cluster } from './cluster.ts';
import {
  BEACON,
  type DemoProcess,
  FIRST_PROCESSES,
  isSettled,
  LATE_REPORTER,
  MATCHERS,
  TRADERS,
} from './processes.ts';
import { leaderIn, type Screen } from './screen.ts';

/** Maximum time to wait for each event, in ms. If it does not happen, the demo continues, and the report shows a failed check. */
const TIMEOUTS_MS = { form: 25_000, recover: 12_000, whole: 10_000, notice: 10_000, late: 10_000 } as const;
/** The events after the start, each with the pause before it. */
const STEPS = [
  { pauseMs: 4_000, step: killLeader },
  { pauseMs: 2_000, step: restartLeader },
  { pauseMs: 2_000, step: killBeacon },
  { pauseMs: 500, step: startLateReporter },
] as const;
const FORMING_EVERY_MS = 500;
const STANDING_EVERY_MS = 2_000;

export interface ScenarioOptions {
  readonly cluster: Cluster;
  readonly screen: Screen;
  /** Ends the scenario. */
  readonly signal: AbortSignal;
  /** No further event starts after this time, in ms since the Unix epoch. */
  readonly endMs: number;
  /** Factor for all timeouts on slow machines. */
  readonly slowness: number;
}

/** Runs the scenario: start, kill and restart the leader, kill the beacon, start a late reporter. The report does not depend on its output. */
export async function runScenario(options: ScenarioOptions): Promise<void> {
  const { screen, cluster, signal } = options;
  const forming = setInterval(() => screen.standing(cluster.statuses), FORMING_EVERY_MS);
  await startAll(options).finally(() => clearInterval(forming));
  const showing = setInterval(() => screen.standing(cluster.statuses), STANDING_EVERY_MS);
  try {
    for (const { pauseMs, step } of STEPS) {
      if (nowMs() > options.endMs) return;
      await pause(pauseMs, signal);
      if (signal.aborted) return;
      await step(options);
    }
  } finally {
    clearInterval(showing);
  }
}

async function startAll(options: ScenarioOptions): Promise<void> {
  const { cluster, screen, signal } = options;
  const order = FIRST_PROCESSES.map((definition) => ({ definition, at: Math.random() })).sort(
    (a, b) => a.at - b.at,
  );
  screen.event(
    `starting ${order.length} processes in random order; each gets one address, that of the beacon`,
  );
  const shown = new Set<string>();
  const showNew = (): boolean => {
    for (const [name, { topology }] of cluster.statuses) {
      if (!shown.has(name)) screen.event(`${name} has started, and knows ${topology.peers.length} others`);
      shown.add(name);
    }
    return areSettled(cluster, FIRST_PROCESSES);
  };
  for (const { definition } of order) {
    cluster.start(definition);
    await cluster.until(showNew, Math.random() * 200, signal);
    if (signal.aborted) return;
  }
  await expect(options, {
    check: showNew,
    withinMs: TIMEOUTS_MS.form,
    good: () => 'all processes know each other, and the matchers have a leader',
    bad: 'the processes did not find each other in time',
  });
  screen.topology(cluster.statuses);
}

async function killLeader(options: ScenarioOptions): Promise<void> {
  const { cluster, screen } = options;
  const leader = leaderIn(cluster.statuses);
  if (leader === undefined) return screen.event('there is no leader to kill', 'bad');
  const killedMs = nowMs();
  screen.event(`kill -9 of ${leader}, the leader of the matchers`, 'loud');
  await cluster.kill(leader);
  const isServing = (): boolean =>
    TRADERS.every(({ name }) => (cluster.statuses.get(name)?.newestSentMs ?? 0) > killedMs);
  await expect(options, {
    check: isServing,
    withinMs: TIMEOUTS_MS.recover,
    good: () =>
      `${leaderIn(cluster.statuses) ?? 'another matcher'} is the new leader, and orders are acknowledged again`,
    bad: 'orders are still not acknowledged',
  });
}

async function restartLeader(options: ScenarioOptions): Promise<void> {
  const { cluster, screen } = options;
  // A process without a status may still be starting on a slow machine, so this does not use the statuses.
  const missing = MATCHERS.find(({ name }) => !cluster.isRunning(name));
  if (missing === undefined) return;
  screen.event(`restarting ${missing.name} with the data on its disk`);
  cluster.start(missing);
  await expect(options, {
    check: () => areSettled(cluster, FIRST_PROCESSES),
    withinMs: TIMEOUTS_MS.whole,
    good: () => `${missing.name} has caught up and votes again`,
    bad: `${missing.name} did not catch up`,
  });
}

async function killBeacon(options: ScenarioOptions): Promise<void> {
  const { cluster, screen } = options;
  const peer = cluster.statuses.get(BEACON.name)?.peer ?? '';
  screen.event('kill -9 of the beacon, whose address all processes got', 'loud');
  await cluster.kill(BEACON.name);
  const isRemoved = (): boolean =>
    [...cluster.statuses.values()].every(({ topology }) => !topology.peers.includes(peer));
  await expect(options, {
    check: isRemoved,
    withinMs: TIMEOUTS_MS.notice,
    good: () => 'the beacon has disappeared from all catalogs',
    bad: 'the beacon is still in some catalogs',
  });
}

async function startLateReporter(options: ScenarioOptions): Promise<void> {
  const { cluster, screen } = options;
  const others = [...cluster.statuses];
  const [name, status] = others[Math.floor(Math.random() * others.length)] ?? [];
  if (name === undefined || status === undefined) return;
  screen.event(`starting ${LATE_REPORTER.name} with the address of ${name}`);
  cluster.start(LATE_REPORTER, status.address);
  await expect(options, {
    check: () => hasCaughtUp(cluster.statuses),
    withinMs: TIMEOUTS_MS.late,
    good: () => `${LATE_REPORTER.name} has received all fills since the beginning`,
    bad: `${LATE_REPORTER.name} did not catch up`,
  });
}

/** Waits for an event and prints whether it happened. */
async function expect(
  { cluster, screen, signal, slowness }: ScenarioOptions,
  wanted: {
    readonly check: () => boolean;
    readonly withinMs: number;
    readonly good: () => string;
    readonly bad: string;
  },
): Promise<void> {
  const { check, withinMs, good, bad } = wanted;
  const isMet = await cluster.until(check, withinMs * slowness, signal);
  if (signal.aborted) return;
  if (isMet) screen.event(good(), 'good');
  else screen.event(bad, 'bad');
}

function hasCaughtUp(statuses: ReadonlyMap<string, Status>): boolean {
  const late = statuses.get(LATE_REPORTER.name);
  return late?.isCaughtUp === true && (late.reported ?? 0) > 0;
}

function areSettled(cluster: Cluster, definitions: readonly DemoProcess[]): boolean {
  const { statuses } = cluster;
  return definitions.every((definition) => {
    const status = statuses.get(definition.name);
    return status !== undefined && isSettled(definition, status.topology, definitions.length);
  });
}

async function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  await sleep(durationMs, undefined, { signal }).catch(() => {});
}
