import { DecodeError, invariant, type PeerId, type Runtime } from '@mosaik/primitives';
import type { BondedGroup } from './bond.ts';
import { type BondMessage, TOKEN_BYTES } from './codec.ts';
import { type BondRole, type Greeting, isSameSecret, NONCE_BYTES, proofOf } from './proof.ts';

type Hello = BondMessage & { readonly kind: 'hello' };
type Join = BondMessage & { readonly kind: 'join' };

interface HandshakeOptions {
  readonly runtime: Runtime;
  readonly self: PeerId;
  readonly peer: PeerId;
  readonly role: BondRole;
  /** Random id of this process. */
  readonly instance: Uint8Array;
}

/** The exchange of hellos on one link, and the proofs that are based on it. */
export class Handshake {
  /** The hello that this side sends. */
  readonly hello: Hello;
  readonly #options: HandshakeOptions;
  #theirs: Hello | undefined;
  #greeting: Greeting | undefined;

  constructor(options: HandshakeOptions) {
    const { runtime, instance } = options;
    this.#options = options;
    this.hello = {
      kind: 'hello',
      nonce: runtime.randomBytes(NONCE_BYTES),
      token: runtime.randomBytes(TOKEN_BYTES),
      instance,
    };
  }

  /** Whether the other side has sent its hello. */
  get isGreeted(): boolean {
    return this.#greeting !== undefined;
  }

  /** The token with which the other side expects its bulk link. Set once it has sent its hello. */
  get bulkToken(): Uint8Array | undefined {
    return this.#theirs?.token;
  }

  /**
   * Processes the hello of the other side.
   *
   * @throws {DecodeError} when it has already sent one.
   */
  greeted(theirs: Hello): void {
    if (this.#theirs !== undefined) throw new DecodeError('schema', 'a second hello');
    const { self, peer, role } = this.#options;
    const isDialler = role === 'dialler';
    this.#theirs = theirs;
    this.#greeting = {
      dialler: isDialler ? self : peer,
      acceptor: isDialler ? peer : self,
      diallerNonce: isDialler ? this.hello.nonce : theirs.nonce,
      acceptorNonce: isDialler ? theirs.nonce : this.hello.nonce,
    };
  }

  /** Whether a token is the one that this side expects on its bulk link. */
  isOwnToken(token: Uint8Array): boolean {
    return isSameSecret(token, this.hello.token);
  }

  /** Whether both handshakes are with the same process of the peer, not with one before and one after a restart. */
  isSameInstance(other: Handshake): boolean {
    if (this.#theirs === undefined || other.#theirs === undefined) return false;
    return isSameSecret(this.#theirs.instance, other.#theirs.instance);
  }

  /**
   * Returns this side's proof that it has the key of a group, and its signature if the key permits writing. Only call it after the other side
   * has sent its hello.
   */
  proofFor({ proofKey, id, writers }: BondedGroup): Pick<Join, 'proof' | 'signature'> {
    invariant(this.#greeting !== undefined, 'a proof needs the nonces of both sides');
    const proof = proofOf(proofKey, id, this.#greeting, this.#options.role);
    const signature = writers?.keys?.sign(proof);
    return signature === undefined ? { proof } : { proof, signature };
  }

  /** Whether the other side's proof for a group is valid, and its signature if it has one. */
  isProven({ proofKey, id, writers }: BondedGroup, { proof, signature }: Join): boolean {
    if (this.#greeting === undefined) return false;
    const theirRole = this.#options.role === 'dialler' ? 'acceptor' : 'dialler';
    if (!isSameSecret(proof, proofOf(proofKey, id, this.#greeting, theirRole))) return false;
    return signature === undefined || writers?.keys?.verify(proof, signature) === true;
  }
}
