import { invariant, type PeerId } from '@mosaik/primitives';
import { compareVersions, type EntryVersion } from '../entry/peer-entry.ts';
import type { Detector, DetectorHost, DetectorOptions, Rumour, RumourOutcome } from './contract.ts';
import { DialBudget } from './dial-budget.ts';
import { EventLoopLag } from './event-loop-lag.ts';
import { FalseAlarms } from './false-alarms.ts';
import { Health } from './health.ts';
import { resolveDetectorOptions } from './options.ts';
import { ProbePool } from './probe-pool.ts';
import type { ProbeOutcome, ProbePlan, ProbeReason, ProbeRun } from './probe-run.ts';
import { ProbeSchedule } from './probe-schedule.ts';
import { Refuter } from './refuter.ts';
import { Suspicions } from './suspicions.ts';
import { WatchedPeers } from './watched-peers.ts';

export { detectionBoundMs, detectorDefaults, nackAfterMs } from './options.ts';

/** Number of probes within `lostSuspicionMs`. The process may have restarted, and the first probe may have used the old connection. */
const LOST_PROBES = 4;
/** Longest interval between the probes of a lost peer that announces itself but does not answer, as a multiple of `lostSuspicionMs`. */
const RECHECK_FACTOR_MAX = 8;
/** Each of the two phases of a probe lasts for at least this part of the round trip to its peer, up to the time in ms. */
const DISTANT_ROUND_TRIPS = 0.75;
const DISTANT_TIMEOUT_MS_MAX = 3_000;
/** Longest sleep, however rare the probes are, because the host does its periodic work in between. */
const SLEEP_MS_MAX = 4_000;

/** The loss of the connection to a process. */
interface Loss {
  readonly peer: PeerId;
  readonly start: EntryVersion['start'];
  readonly lostAtMs: number;
}

/**
 * Creates a failure detector based on SWIM (Das, Gupta, Motivala 2002) with the local health awareness of Lifeguard (Dadgar, Phillips,
 * Currey 2018). It differs from SWIM in two ways:
 *
 * - A node probes a few of its neighbours once per interval, always the same ones, instead of one random member. They watch it in return,
 *   so at least three nodes notice when it fails. While a failure is suspected, a node probes all of its neighbours, because
 *   the nodes that watch each other may have failed together.
 * - A node declares only those peers dead that did not answer its own probes. A rumour is a hint to probe: nodes that are no neighbours of
 *   the suspected peer dial it once, and its time to refute counts from the rumour.
 *
 * Each healthy neighbour detects a crash within `detectionBoundMs`. The detector runs in the scope of the host and ends with it.
 *
 * @throws {InvalidArgumentError} when an option is out of range.
 */
export function createDetector(host: DetectorHost, options: Partial<DetectorOptions> = {}): Detector {
  return new SwimDetector(host, resolveDetectorOptions(options));
}

class SwimDetector implements Detector {
  readonly #host: DetectorHost;
  readonly #options: DetectorOptions;
  readonly #health = new Health();
  readonly #watch: EventLoopLag;
  readonly #schedule: ProbeSchedule;
  readonly #watched: WatchedPeers;
  readonly #dials: DialBudget;
  readonly #probes: ProbePool;
  readonly #suspicions: Suspicions;
  readonly #refuter: Refuter;
  readonly #falseAlarms: FalseAlarms;
  /** Time at which a probe last found a peer alive. Invariant: contains only peers in the catalog. */
  readonly #aliveAtMs = new Map<PeerId, number>();
  /** Peers that will be probed because of a rumour. Invariant: contains only peers in the catalog. */
  readonly #rumoured = new Set<PeerId>();
  #isStarted = false;

  constructor(host: DetectorHost, options: DetectorOptions) {
    const health = this.#health;
    const watch = new EventLoopLag(host.scope, options.probeTimeoutMs / 2, (ms) => this.#onStall(ms));
    this.#host = host;
    this.#options = options;
    this.#watch = watch;
    this.#schedule = new ProbeSchedule(host.runtime, options.probeIntervalMs);
    this.#watched = new WatchedPeers(host.runtime);
    this.#refuter = new Refuter(host, watch, () => health.recordMiss());
    this.#suspicions = new Suspicions({
      host,
      options,
      watch,
      health,
      onExpire: (peer, version, isFirstHand) => this.#onExpire(peer, version, isFirstHand),
    });
    this.#falseAlarms = new FalseAlarms(host);
    this.#dials = new DialBudget(host.runtime);
    this.#probes = new ProbePool({
      host,
      watch,
      indirectProbes: options.indirectProbes,
      timeoutMs: (peer) => Math.max(options.probeTimeoutMs * health.factor, this.#distantTimeoutMs(peer)),
      mayProbe: (peer, reason) => this.#mayProbe(peer, reason),
      isDoubtful: (peer) => this.#suspicions.has(peer),
      onEnd: (run, outcome, missingNacks) => this.#onProbed(run, outcome, missingNacks),
    });
  }

  get suspects(): readonly PeerId[] {
    return this.#suspicions.peers;
  }

  get health(): number {
    return this.#health.score;
  }

  get isOverloaded(): boolean {
    return this.#dials.isOverloaded;
  }

  start(): void {
    invariant(!this.#isStarted, 'a detector starts once');
    this.#isStarted = true;
    this.#sleep();
  }

  receive(rumour: Rumour): RumourOutcome {
    const { peer, version } = rumour;
    if (this.#host.scope.isClosing || rumour.by === this.#host.self) return 'stale';
    this.#watch.look();
    if (peer === this.#host.self) return this.#refuter.receive(version);
    const held = this.#host.versionOf(peer);
    if (held === undefined || compareVersions(version, held) < 0) return 'stale';
    if (this.#isKnownAlive(peer)) return 'doubted';
    // The rumour may name any version, even one that does not exist. So it is counted for the version that this node holds.
    this.#reportSuspicion(peer);
    this.#suspicions.confirm(peer, held, rumour);
    this.#verify(peer);
    this.#sleep();
    return 'noted';
  }

  watchedWith(peer: PeerId): number {
    return this.#watched.countWith(peer);
  }

  onPing(peer: PeerId, watched: number): number {
    if (this.#host.scope.isClosing) return 0;
    this.#watch.look();
    if (watched > 0) this.#watched.add(peer);
    const own = this.#watched.countWith(peer);
    this.#watched.agree(peer, own, watched);
    // A node in poor health continues to probe, because the answers show when it has recovered.
    if (this.#health.score === 0 && !this.#suspicions.has(peer)) this.#schedule.probedBy(peer);
    this.#sleep();
    return own;
  }

  onAnswer(peer: PeerId, own: number, watched: number): void {
    this.#watched.agree(peer, own, watched);
  }

  takeDial(): boolean {
    return this.#dials.take({ isUrgent: false });
  }

  onConnectionLost(peer: PeerId): void {
    if (this.#host.scope.isClosing) return;
    this.#watch.look();
    this.#probes.launchLost(peer, 'lost');
    const start = this.#host.versionOf(peer)?.start;
    if (start !== undefined) this.#recheck({ peer, start, lostAtMs: this.#host.runtime.now() });
  }

  onUnreachable(peer: PeerId): void {
    const isIgnored = this.#falseAlarms.suggestFirewall && this.#host.neighbours().length > 0;
    if (this.#host.scope.isClosing || isIgnored) return;
    this.#watch.look();
    this.#probes.launchLost(peer, 'unreachable');
  }

  onReleased(peer: PeerId): void {
    if (this.#suspicions.has(peer)) return;
    this.#probes.forget(peer);
    // The peer cannot refute a rumour that it has not received, so this node probes it.
    if (this.#suspicions.isInDoubt(peer)) this.#probes.launch(peer, 'rumour');
  }

  onEntry(peer: PeerId, version: EntryVersion): void {
    const doubted = this.#suspicions.doubtedVersionOf(peer);
    this.#suspicions.clear(peer, version);
    if (this.#suspicions.isInDoubt(peer)) return;
    // The suspicion of a process that has restarted was true.
    if (doubted?.start === version.start) this.#dials.recordRefutation(peer);
    this.#probes.forgetRumour(peer);
    this.#host.report(peer, 'alive');
  }

  onGone(peer: PeerId): void {
    if (peer === this.#falseAlarms.bridge) this.#falseAlarms.suspend();
    this.#probes.forget(peer);
    this.#suspicions.clear(peer);
    this.#aliveAtMs.delete(peer);
    this.#rumoured.delete(peer);
  }

  /**
   * Sleeps until the next neighbour has to be probed. While an answer or a refutation is expected, it wakes up more often, because a stall of
   * this process would then matter.
   */
  #sleep(): void {
    if (!this.#isStarted) return;
    const { probeIntervalMs, probeTimeoutMs } = this.#options;
    this.#schedule.update(this.#probed());
    const isWaiting = !this.#suspicions.isCalm;
    const longestMs = isWaiting ? probeTimeoutMs / 2 : probeIntervalMs;
    const delayMs = Math.max(0, this.#schedule.nextMs - this.#host.runtime.now());
    this.#watch.schedule(Math.min(longestMs, delayMs, SLEEP_MS_MAX), () => this.#step());
    this.#host.beforeSleep?.();
  }

  #step(): void {
    this.#schedule.update(this.#probed());
    // Suspected peers are probed by a schedule of their own.
    for (const peer of this.#schedule.takeDue()) if (!this.#suspicions.has(peer)) this.#probes.launch(peer);
    this.#sleep();
  }

  /** The neighbours that are probed in each interval. */
  #probed(): readonly PeerId[] {
    const watched = this.#watched.among(this.#host.watchable());
    if (!this.#suspicions.isCalm && !this.isOverloaded) return this.#host.neighbours();
    const { bridge } = this.#falseAlarms;
    if (bridge === undefined) return watched;
    return this.#host.neighbours().filter((peer) => peer === bridge || watched.includes(peer));
  }

  /** Probes a lost peer at growing intervals until it answers or restarts. Announcements end a suspicion, but can be verified after their process has ended. */
  #recheck(loss: Loss, factor = 1): void {
    const { peer, start, lostAtMs } = loss;
    this.#watch.after(factor * this.#options.lostSuspicionMs, () => {
      const hasAnswered = (this.#aliveAtMs.get(peer) ?? Number.NEGATIVE_INFINITY) >= lostAtMs;
      if (hasAnswered || this.#host.versionOf(peer)?.start !== start) return;
      if (!this.#suspicions.has(peer)) this.#probes.launch(peer, 'unreachable');
      if (factor < RECHECK_FACTOR_MAX) this.#recheck(loss, 2 * factor);
    });
  }

  /** Time that the answer of a distant peer needs. It would otherwise be suspected again and again, and announce each refutation to all nodes. */
  #distantTimeoutMs(peer: PeerId): number {
    return Math.min(DISTANT_TIMEOUT_MS_MAX, DISTANT_ROUND_TRIPS * (this.#host.shortestRttMs?.(peer) ?? 0));
  }

  #mayProbe(peer: PeerId, reason: ProbeReason): boolean {
    if (!this.isOverloaded)
      return !this.#suspicions.has(peer) || this.#host.neighbours().length > 0 || this.#dials.takeIsolated();
    if (this.#host.neighbours().includes(peer)) return true;
    const hasProbablyFailed = reason !== 'rumour' || this.#suspicions.isDeclaredDead(peer);
    // A suspected peer has failed a probe already.
    return this.#dials.take({ isUrgent: hasProbablyFailed && !this.#suspicions.has(peer) });
  }

  #isKnownAlive(peer: PeerId): boolean {
    const aliveAtMs = this.#aliveAtMs.get(peer);
    return aliveAtMs !== undefined && this.#host.runtime.now() - aliveAtMs <= this.#options.probeIntervalMs;
  }

  /**
   * Probes a peer because of a rumour: a neighbour at once, any other peer after a delay in which its refutation would arrive. Without the
   * delay, a false rumour would make every node of the network connect to the peer.
   */
  #verify(peer: PeerId): void {
    if (this.#host.neighbours().includes(peer)) {
      this.#probes.launch(peer);
      return;
    }
    if (this.#rumoured.has(peer)) return;
    this.#rumoured.add(peer);
    const delayMs = this.#options.probeTimeoutMs * (0.5 + this.#host.runtime.random());
    this.#watch.after(delayMs, () => {
      if (this.#rumoured.delete(peer) && this.#suspicions.isRumoured(peer))
        this.#probes.launch(peer, 'rumour');
    });
  }

  #onProbed(run: ProbeRun, outcome: ProbeOutcome, missingNacks: number): void {
    this.#health.recordMiss(missingNacks);
    if (outcome.kind === 'silent') this.#onSilence(run, outcome.isRefused);
    else this.#onAlive(run.plan, outcome);
    this.#sleep();
  }

  #onAlive({ target, reason }: ProbePlan, outcome: Exclude<ProbeOutcome, { kind: 'silent' }>): void {
    const { factor } = this.#health;
    // A late answer, or one that only a helper received, suggests a problem of this node rather than of the peer.
    if (outcome.kind === 'answered' && !outcome.isLate) this.#health.recover();
    else this.#health.recordMiss();
    if (outcome.kind === 'reached' && reason === 'unreachable') this.#falseAlarms.onReachedBy(outcome.helper);
    this.#aliveAtMs.set(target, this.#host.runtime.now());
    this.#suspicions.clear(target);
    if (this.#health.factor < factor) this.#suspicions.review();
    this.#host.report(target, 'alive');
    if (reason === 'rumour') this.#host.spare(target);
  }

  #onSilence(run: ProbeRun, isRefused: boolean): void {
    const { target, version, reason } = run.plan;
    const held = this.#host.versionOf(target);
    if (held === undefined) {
      this.onGone(target);
    } else if (compareVersions(held, version) > 0) {
      // The peer has announced itself since the probe started, so the result no longer applies. It may have failed right afterwards.
      const isFalseAlarm = reason === 'unreachable';
      if (isFalseAlarm) this.#falseAlarms.add(run.plan);
      if (!isFalseAlarm || !this.#falseAlarms.suggestFirewall)
        this.#probes.launch(target, reason === 'lost' ? 'unreachable' : reason);
    } else {
      this.#suspect(run, isRefused);
    }
  }

  #suspect(run: ProbeRun, isRefused: boolean): void {
    const { target, version, reason } = run.plan;
    const isFirstHand = reason !== 'rumour';
    if (isRefused && !this.#suspicions.has(target)) this.#dials.recordRefusal();
    this.#aliveAtMs.delete(target);
    if (run.lacksAllNacks && !this.#suspicions.has(target)) this.#host.report(this.#host.self, 'suspected');
    this.#reportSuspicion(target);
    this.#suspicions.raise(target, version, { isLost: reason !== 'turn' && isRefused, isFirstHand });
    if (isFirstHand && !this.#seemsCutOff(run) && this.#suspicions.markReported(target)) {
      this.#host.spread({ kind: 'suspect', peer: target, version, by: this.#host.self });
    }
    this.#probeAgain(run);
  }

  #reportSuspicion(peer: PeerId): void {
    if (!this.#suspicions.isInDoubt(peer)) this.#host.report(peer, 'suspected');
  }

  /**
   * Whether no helper replied, although poor health had already extended the timeouts. A rumour would wait in the links until this node is
   * back, and then make a healthy peer announce its entry to all nodes. With normal timeouts, the replies may only be late on a long path.
   */
  #seemsCutOff(run: ProbeRun): boolean {
    return run.lacksAllNacks && run.plan.timeoutMs > this.#options.probeTimeoutMs;
  }

  #probeAgain({ plan, startedAtMs }: ProbeRun): void {
    const { target, reason } = plan;
    const { lostSuspicionMs, probeTimeoutMs } = this.#options;
    const isLost = reason === 'lost' || reason === 'unreachable';
    const nextAtMs = startedAtMs + (isLost ? lostSuspicionMs / LOST_PROBES : 2 * probeTimeoutMs);
    this.#watch.after(Math.max(0, nextAtMs - this.#host.runtime.now()), () => {
      if (this.#suspicions.has(target)) this.#probes.launch(target, reason);
      else if (reason === 'unreachable') this.#falseAlarms.add(plan);
    });
  }

  /** Declares a peer dead. `version` is that of the entry held when the probe started, so a rumour cannot affect which version is removed. */
  #onExpire(peer: PeerId, version: EntryVersion, isFirstHand: boolean): void {
    if (isFirstHand) this.#host.spread({ kind: 'dead', peer, version, by: this.#host.self });
    this.#falseAlarms.suspend();
    this.onGone(peer);
    this.#host.declareDead(peer, version);
    this.#host.report(peer, 'suspected');
  }

  #onStall(stalledMs: number): void {
    this.#health.recordMiss();
    this.#dials.recordStall();
    this.#suspicions.extend(stalledMs);
    // New probes would open new links and connections, which could cause the next stall.
    if (this.isOverloaded) this.#probes.resetTimeouts();
    else this.#probes.restart();
  }
}
