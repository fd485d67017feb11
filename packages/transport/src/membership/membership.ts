import {
  createLog,
  createWatch,
  equalBytes,
  InvalidArgumentError,
  isUniqueId,
  type NetworkId,
  PACED,
  type PeerId,
  type Runtime,
  type Scope,
  safeListener,
  setNewest,
  TurnBudget,
  type Watch,
  type WatchSource,
} from '@mosaik/primitives';
import { OwnPassReport } from './own-pass-report.ts';
import { type MembershipPass, parsePass, readPass } from './pass.ts';
import {
  type MembershipProblem,
  type MembershipProblemCode,
  membershipProblem,
  timeText,
} from './problem.ts';
import { type Revocation, readRevocation } from './revocation.ts';
import { AUTHORITIES_MAX, REVOCATIONS_MAX, Revocations } from './revocations.ts';
import type { VerifySignature } from './statement.ts';

/** Passes remain valid this much longer than stated, because clocks differ. */
const CLOCK_TOLERANCE_MS = 3_000;
/** Interval at which passes are compared with the clock and the revocations. */
const CHECK_EVERY_MS = 1_000;
/** Maximum number of refused peers that are remembered for diagnosis. */
const REFUSED_MAX = 64;
/** Maximum number of lists of roles that further passes can share. */
const ROLE_LISTS_MAX = 64;

const log = createLog('membership');

/** The clock that passes are compared with. */
export type WallClock = Pick<Runtime, 'wallNow'>;

/** Called when a peer is no longer a member. */
export type MemberEndedListener = (peer: PeerId, problem: MembershipProblem) => void;

/** Result of adding a revocation. */
export type RevocationOutcome =
  /** It is in force now. Other nodes may not know it yet. */
  | 'new'
  /** It is already known or has expired, and changes nothing. */
  | 'known'
  /** It is for another network, or signed by an authority that this node does not accept. */
  | 'foreign'
  /** It is damaged, or the authority did not sign it. */
  | 'invalid';

export interface MembershipOptions {
  readonly runtime: WallClock;
  readonly network: NetworkId;
  /** The id of this node. */
  readonly self: PeerId;
  /** Public keys of the accepted authorities, up to 4. Without any, the network does not use passes. */
  readonly authorities?: readonly PeerId[] | undefined;
  /** The pass of this node. Its signature is not checked here; see {@link Membership.renew}. */
  readonly pass?: Uint8Array | string | undefined;
  readonly verify: VerifySignature;
}

/**
 * The members of a network with an authority, as one node sees them. Each peer shows its pass in the handshake and in its catalog entry.
 * Passes are always compared with the current wall clock, and no result is stored. A wrong clock therefore separates peers only until it
 * is corrected.
 *
 * Invariant: the signature of each pass in `#passes` has been checked.
 */
export class Membership {
  readonly authorities: readonly PeerId[];
  readonly #options: MembershipOptions;
  readonly #own: WatchSource<MembershipPass | undefined>;
  /** The newest pass of each peer, until it expires or is revoked. */
  readonly #passes = new Map<PeerId, MembershipPass>();
  readonly #roles = new Map<string, readonly string[]>();
  readonly #revocations = new Revocations();
  readonly #revocationList = createWatch<readonly Revocation[]>([]);
  readonly #report = new OwnPassReport();
  readonly #refused = new Map<PeerId, MembershipProblem>();
  readonly #listeners = new Set<MemberEndedListener>();
  #clock: WallClock;
  #isListOutdated = false;
  /** Invariant: no pass in `#passes` expires before this time of the wall clock. Negative infinity if one may have been revoked. */
  #validUntilMs = 0;

  /** @throws {InvalidArgumentError} when an authority is not a public key, or the pass is damaged or not for this node. */
  constructor(options: MembershipOptions) {
    const { authorities = [], pass } = options;
    requireAuthorities(authorities);
    this.#options = options;
    this.#clock = options.runtime;
    this.authorities = authorities;
    this.#own = createWatch(pass === undefined ? undefined : this.#requireOwn(parsePass(pass)));
  }

  /** Whether peers need a pass. */
  get isRequired(): boolean {
    return this.authorities.length > 0;
  }

  /** The pass of this node, if it has one. */
  get own(): Watch<MembershipPass | undefined> {
    return this.#own;
  }

  /** The known reason why other members reject this node. Undefined if there is none. */
  get ownProblem(): MembershipProblem | undefined {
    if (!this.isRequired) return undefined;
    const pass = this.#own.value;
    return pass === undefined ? this.#problem('missing', this.#options.self) : this.#problemOf(pass);
  }

  /** Peers that know the network's secret but were refused, with the reason. Contains the last 64. */
  get refused(): ReadonlyMap<PeerId, MembershipProblem> {
    return this.#refused;
  }

  /** The revocations that this node knows, up to 4,096. */
  get revocations(): Watch<readonly Revocation[]> {
    return this.#revocationList;
  }

  /**
   * Replaces the clock that passes are compared with. Discovery provides one that is correct even if the clock of this machine is wrong,
   * because it knows the clocks of other members.
   */
  useClock(clock: WallClock): void {
    this.#clock = clock;
  }

  /** Starts comparing passes with the clock and the revocations, until `scope` closes. */
  start(scope: Scope): void {
    if (this.isRequired) scope.every(CHECK_EVERY_MS, () => this.#check());
  }

  /** Calls `listener` for each peer whose pass expires or is revoked, until disposed. Renewing a pass does not end it. */
  onEnded(listener: MemberEndedListener): Disposable {
    const own = safeListener(listener);
    this.#listeners.add(own);
    return { [Symbol.dispose]: () => void this.#listeners.delete(own) };
  }

  /**
   * Replaces the pass of this node. Connections stay open.
   *
   * @throws {InvalidArgumentError} when the pass is damaged, for another node, or not signed by the authority.
   */
  async renew(given: Uint8Array | string): Promise<void> {
    const pass = this.#requireOwn(parsePass(given));
    if (!(await readPass(pass.bytes).isSignedBy(pass.authority, this.#options.verify)))
      throw new InvalidArgumentError('pass', 'must be signed by the authority that it names', 'a forged one');
    this.#own.set(pass);
  }

  #requireOwn(pass: MembershipPass): MembershipPass {
    const { self, network } = this.#options;
    const remedy = `Create one for this node with: mosaik authority issue ${self}`;
    if (pass.peer !== self)
      throw new InvalidArgumentError('pass', `must be for this node, ${self}`, `one for ${pass.peer}`, {
        remedy: `Start this node with the secret key that belongs to the pass. ${remedy}`,
      });
    if (pass.network !== network)
      throw new InvalidArgumentError('pass', 'must be for this network', 'one for another', { remedy });
    if (this.isRequired && !this.authorities.includes(pass.authority))
      throw new InvalidArgumentError(
        'pass',
        'must be signed by the authority of this network',
        'one of another',
        {
          remedy,
        },
      );
    return pass;
  }

  /** The valid pass of a peer, if the network uses passes and the peer has shown one. */
  passOf(peer: PeerId): MembershipPass | undefined {
    return this.#passes.get(peer);
  }

  /** Whether a peer has shown a pass that is valid now. {@link passOf} may return an ended one for another second. */
  hasValidPass(peer: PeerId): boolean {
    const pass = this.#passes.get(peer);
    return pass !== undefined && this.#problemOf(pass) === undefined;
  }

  /**
   * Checks the pass that a peer shows. Accepts every peer if the network does not use passes.
   *
   * @returns the problem with the pass, or undefined when the peer is a member.
   */
  async admit(peer: PeerId, shown: Uint8Array | undefined): Promise<MembershipProblem | undefined> {
    if (!this.isRequired) return undefined;
    const problem = await this.#admit(peer, shown);
    this.#refused.delete(peer);
    if (problem !== undefined) this.#remember(peer, problem);
    return problem;
  }

  async #admit(peer: PeerId, shown: Uint8Array | undefined): Promise<MembershipProblem | undefined> {
    if (shown === undefined || shown.length === 0) return this.#problem('missing', peer);
    const known = this.#passes.get(peer);
    if (known !== undefined && equalBytes(known.bytes, shown)) return this.#problemOf(known);
    const read = readOrUndefined(() => readPass(shown));
    if (read === undefined) return this.#problem('malformed', peer);
    const { pass, isSignedBy } = read;
    if (
      pass.peer !== peer ||
      pass.network !== this.#options.network ||
      !this.authorities.includes(pass.authority)
    )
      return this.#problem('foreign', peer);
    // Checked first, because verifying the signature of an expired pass would be wasted work.
    const problem = this.#problemOf(pass);
    if (problem !== undefined) return problem;
    if (!(await isSignedBy(pass.authority, this.#options.verify))) return this.#problem('forged', peer);
    return this.#take({ ...pass, peer });
  }

  /** Stores a pass. Checks it again, because a revocation or a newer pass may have arrived while the signature was verified. */
  #take(pass: MembershipPass): MembershipProblem | undefined {
    const problem = this.#problemOf(pass);
    if (problem !== undefined) return problem;
    const known = this.#passes.get(pass.peer);
    // Ids and roles that the node already holds are reused, so that a pass in the catalog takes less memory.
    const { network } = this.#options;
    const authority = this.authorities.find((each) => each === pass.authority) ?? pass.authority;
    // A role cannot contain a line break.
    const rolesKey = pass.roles.join('\n');
    const roles = this.#roles.get(rolesKey) ?? Object.freeze(pass.roles);
    setNewest(this.#roles, rolesKey, roles, ROLE_LISTS_MAX);
    this.#validUntilMs = Math.min(this.#validUntilMs, pass.expiresAtMs);
    if (known === undefined || known.serial < pass.serial)
      this.#passes.set(pass.peer, { ...pass, network, authority, roles, bytes: ownCopy(pass.bytes) });
    return undefined;
  }

  /** Adds a revocation. The revoked peer is disconnected within a second. */
  async revoke(bytes: Uint8Array): Promise<RevocationOutcome> {
    const outcome = await this.#revoke(bytes);
    this.#updateList();
    return outcome;
  }

  /**
   * Adds revocations, those of known members first, and yields each with its outcome. Other events run in between. Each is in force at once, but
   * {@link Membership.revocations} changes only when the iteration ends, which it also does when `scope` closes.
   */
  async *revokeAll(
    all: readonly Uint8Array[],
    scope: Scope,
  ): AsyncGenerator<[Uint8Array, RevocationOutcome]> {
    const budget = new TurnBudget(scope.runtime, Number.POSITIVE_INFINITY, PACED);
    const queue = [...all];
    try {
      for (const [index, bytes] of queue.entries()) {
        if (scope.isClosing) return;
        const startMs = scope.runtime.now();
        if (index < all.length && this.#mayWait(bytes)) queue.push(bytes);
        else yield [bytes, await this.#revoke(bytes)];
        await budget.spendMs(scope.runtime.now() - startMs);
      }
    } finally {
      this.#updateList();
    }
  }

  /** Whether a revocation is well-formed, and for a peer that has no access now. */
  #mayWait(bytes: Uint8Array): boolean {
    const peer = readOrUndefined(() => readRevocation(bytes))?.revocation.peer;
    return peer !== undefined && !this.#passes.has(peer);
  }

  #updateList(): void {
    if (!this.#isListOutdated) return;
    this.#isListOutdated = false;
    this.#revocationList.set([...this.#revocations]);
  }

  async #revoke(bytes: Uint8Array): Promise<RevocationOutcome> {
    const { network, verify } = this.#options;
    const read = readOrUndefined(() => readRevocation(ownCopy(bytes)));
    if (read === undefined) return 'invalid';
    const { revocation, isSignedBy } = read;
    if (revocation.network !== network || !this.authorities.includes(revocation.authority)) return 'foreign';
    if (!this.#revocations.isNew(revocation)) return 'known';
    if (!(await isSignedBy(revocation.authority, verify))) return 'invalid';
    if (!this.#revocations.isNew(revocation)) return 'known';
    this.#add(revocation);
    return 'new';
  }

  #add(revocation: Revocation): void {
    const { authority } = revocation;
    const before = this.#revocations.revokedUpTo(authority);
    this.#revocations.add({ ...revocation, bytes: ownCopy(revocation.bytes) });
    this.#isListOutdated = true;
    this.#validUntilMs = Number.NEGATIVE_INFINITY;
    const revokedUpTo = this.#revocations.revokedUpTo(authority);
    if (before === undefined && revokedUpTo !== undefined)
      log.alert(
        '%d passes are revoked. Passes that were issued before the oldest revocation, of %s, are refused, too: renew them',
        REVOCATIONS_MAX,
        timeText(revokedUpTo),
      );
  }

  #check(): void {
    const own = this.#own.value;
    const nowMs = this.#clock.wallNow();
    if (own !== undefined) this.#report.check(own, this.#problemOf(own, nowMs), nowMs);
    // A network with short-lived nodes has many passes of former peers.
    if (nowMs <= this.#validUntilMs + CLOCK_TOLERANCE_MS) return;
    this.#validUntilMs = Number.POSITIVE_INFINITY;
    for (const [peer, pass] of this.#passes) {
      const problem = this.#problemOf(pass, nowMs);
      if (problem === undefined) {
        this.#validUntilMs = Math.min(this.#validUntilMs, pass.expiresAtMs);
        continue;
      }
      this.#passes.delete(peer);
      this.#remember(peer, problem);
      for (const listener of [...this.#listeners]) listener(peer, problem);
    }
  }

  /** Checks a correctly signed pass against the revocations and the clock. */
  #problemOf(pass: MembershipPass, nowMs = this.#clock.wallNow()): MembershipProblem | undefined {
    if (this.#revocations.covers(pass)) return this.#problem('revoked', pass.peer);
    const isOver = pass.expiresAtMs + CLOCK_TOLERANCE_MS < nowMs;
    return isOver ? this.#problem('expired', pass.peer, pass.expiresAtMs) : undefined;
  }

  #problem(code: MembershipProblemCode, peer: PeerId, expiresAtMs?: number): MembershipProblem {
    return membershipProblem(code, peer, {
      self: this.#options.self,
      expiresAtMs,
      wallNowMs: this.#clock.wallNow(),
    });
  }

  #remember(peer: PeerId, problem: MembershipProblem): void {
    log('%s', problem.text);
    setNewest(this.#refused, peer, problem, REFUSED_MAX);
  }
}

/** Rejects malformed keys. A node with such an authority would refuse all other nodes without a visible reason. */
function requireAuthorities(keys: readonly PeerId[]): void {
  if (keys.length > AUTHORITIES_MAX)
    throw new InvalidArgumentError('authorities', `must be at most ${AUTHORITIES_MAX}`, keys.length);
  const malformed = keys.filter((key) => !isUniqueId(key));
  if (malformed.length > 0)
    throw new InvalidArgumentError(
      'authorities',
      'must be public keys of 64 lowercase hexadecimal characters',
      JSON.stringify(malformed[0] ?? null),
      {
        remedy: 'Join with the invite that `mosaik authority init` has changed: it contains the authorities',
      },
    );
}

function readOrUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Copies bytes that are part of a larger buffer, which would otherwise stay in memory. `slice` of a Node buffer does not copy. */
function ownCopy(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}
