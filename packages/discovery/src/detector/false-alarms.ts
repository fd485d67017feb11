import type { PeerId } from '@mosaik/primitives';
import type { DetectorHost } from './contract.ts';
import type { ProbePlan } from './probe-run.ts';

/** Time for which a silent peer must stay in the catalog to count as running, in ms. Announcements can be verified after their process has ended. */
const PROOF_MS = 15_000;
/** Time after the last false alarm for which a firewall is assumed, in ms. */
const FIREWALL_MS = 300_000;

/**
 * Notices that running peers do not answer dials, as if a firewall dropped or rejected them. The detector then stops suspecting such peers, because each
 * suspicion and its refutation reach the whole network.
 */
export class FalseAlarms {
  readonly #host: DetectorHost;
  /** The first of the recent false alarms. */
  #first: { readonly plan: ProbePlan; readonly atMs: number } | undefined;
  #lastAtMs = Number.NEGATIVE_INFINITY;
  #isProven = false;
  #bridge: PeerId | undefined;

  constructor(host: DetectorHost) {
    this.#host = host;
  }

  get suggestFirewall(): boolean {
    return this.#isProven && this.#host.runtime.now() - this.#lastAtMs < FIREWALL_MS;
  }

  /** A node that reaches both sides of the firewall. It must be probed, because the nodes that watch it may all be on the other side. */
  get bridge(): PeerId | undefined {
    return this.suggestFirewall ? this.#bridge : undefined;
  }

  /** Records that a helper has reached a peer that this node could not dial. */
  onReachedBy(helper: PeerId): void {
    this.#bridge = helper;
  }

  /** Records that the target of a failed probe has announced itself. Ignored if it has left or restarted. */
  add(plan: ProbePlan): void {
    if (!this.#isListed(plan)) return;
    const atMs = this.#host.runtime.now();
    if (
      this.#first === undefined ||
      !this.#isListed(this.#first.plan) ||
      atMs - this.#lastAtMs > 2 * FIREWALL_MS
    )
      this.#first = { plan, atMs };
    this.#lastAtMs = atMs;
    this.#isProven = atMs - this.#first.atMs >= PROOF_MS;
  }

  /** Lets failed dials count until the next false alarm. Call this when a peer has died or the bridge has left, because other peers may have no neighbour that reports them. */
  suspend(): void {
    this.#isProven = false;
  }

  #isListed({ target, version }: ProbePlan): boolean {
    return this.#host.versionOf(target)?.start === version.start;
  }
}
