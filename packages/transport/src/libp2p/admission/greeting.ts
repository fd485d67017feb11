import type { AbortOptions, ConnectionProtector, MessageStream } from '@libp2p/interface';
import { byteStream } from '@libp2p/utils';
import { type Runtime, withTimeout } from '@mosaik/primitives';
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { MAX_SECRETS } from '../../adapter/network-keys.ts';
import { NONCE_BYTES } from '../../relay/protocol.ts';
import type { AdmissionKeys } from './keys.ts';

const TAG_BYTES = 16;
const GREETING_BYTES = NONCE_BYTES + MAX_SECRETS * TAG_BYTES;

/** The greeting is sent in the first packet. The timeout leaves time for one lost packet and a slow network. */
const GREETING_TIMEOUT_MS = 5_000;

/** Maximum number of answers before the encryption is chosen. A member needs up to three. */
const MAX_ANSWERS = 8;

/** Opens the protocol below the greeting, such as a WebSocket. A listener passes it to libp2p together with the connection. */
export type Unwrap = (connection: MessageStream, signal: AbortSignal) => Promise<MessageStream>;

interface GreetingOptions {
  /** Keys for each accepted secret. */
  readonly keys: readonly AdmissionKeys[];
  readonly runtime: Runtime;
  /** Called when a connection is refused. */
  readonly onStranger?: (() => void) | undefined;
  /** Called with the nonce of each correct greeting. */
  readonly onGreeting?: ((nonce: Uint8Array) => void) | undefined;
}

/** Options of libp2p, and those that this project passes through it. */
export interface ProtectOptions extends AbortOptions {
  readonly unwrap?: Unwrap | undefined;
  /** Nonce of the greeting to send. Default: random. */
  readonly nonce?: Uint8Array | undefined;
}

/**
 * Sends and checks the first bytes of a connection: a nonce, and its message authentication code under each accepted secret. The
 * accepting side closes the connection without an answer when no code is correct. Other hosts therefore see only an open port, and cost
 * one hash instead of a handshake.
 *
 * The greeting is a filter, not a proof, because an eavesdropper can repeat it. The handshake that follows contains the proof
 * (`credentials.ts`). The dialling side does not wait for an answer, so the greeting adds no round trip.
 */
export function greetingProtector({
  keys,
  runtime,
  onStranger,
  onGreeting,
}: GreetingOptions): ConnectionProtector {
  return {
    async protect(connection, options: ProtectOptions = {}) {
      if (connection.direction === 'outbound') {
        connection.send(makeGreeting(keys, runtime, options.nonce));
        return connection;
      }
      const limits = { what: 'greeting', timeoutMs: GREETING_TIMEOUT_MS, signal: options.signal };
      const greeted = await withTimeout(runtime, limits, async (signal) => {
        const stream = (await options.unwrap?.(connection, signal)) ?? connection;
        const bytes = byteStream(stream);
        const greeting = (await bytes.read({ bytes: GREETING_BYTES, signal })).subarray();
        if (!isGreeting(greeting, keys)) return undefined;
        onGreeting?.(greeting.subarray(0, NONCE_BYTES));
        return bytes.unwrap();
      }).catch(() => undefined);
      if (greeted !== undefined) return limitAnswers(greeted);
      onStranger?.();
      throw new Error('the connection did not begin with a greeting of this network');
    },
  };
}

/**
 * Lets a connection fail after a few answers, until {@link endAnswerLimit} is called. libp2p answers any number of proposed protocols without a
 * pause, so a host that repeats a greeting could block the event loop.
 */
export function limitAnswers<Connection extends MessageStream>(connection: Connection): Connection {
  const { send } = connection;
  let answers = 0;
  connection.send = (data) => {
    if (++answers > MAX_ANSWERS) throw new Error('too many protocols');
    return send.call(connection, data);
  };
  return connection;
}

/** Must be called when the encryption of an inbound connection is chosen. */
export function endAnswerLimit(connection: Partial<MessageStream>): void {
  delete connection.send;
}

/** Fills unused places with random bytes, so that a greeting does not reveal the number of secrets. */
function makeGreeting(
  keys: readonly AdmissionKeys[],
  { randomBytes }: Pick<Runtime, 'randomBytes'>,
  ownNonce?: Uint8Array,
): Uint8Array {
  const greeting = randomBytes(GREETING_BYTES);
  if (ownNonce !== undefined) greeting.set(ownNonce);
  const nonce = greeting.subarray(0, NONCE_BYTES);
  for (const [index, each] of keys.entries())
    greeting.set(tagOf(nonce, each), NONCE_BYTES + index * TAG_BYTES);
  return greeting;
}

function isGreeting(greeting: Uint8Array, keys: readonly AdmissionKeys[]): boolean {
  const nonce = greeting.subarray(0, NONCE_BYTES);
  const expected = keys.map((each) => tagOf(nonce, each));
  for (let at = NONCE_BYTES; at < GREETING_BYTES; at += TAG_BYTES) {
    const tag = greeting.subarray(at, at + TAG_BYTES);
    if (expected.some((each) => isSame(each, tag))) return true;
  }
  return false;
}

function tagOf(nonce: Uint8Array, { greeting }: AdmissionKeys): Uint8Array {
  return hmac(sha256, greeting, nonce).subarray(0, TAG_BYTES);
}

/** Compares two codes in constant time, so that an attacker cannot find the right one byte by byte. */
function isSame(a: Uint8Array, b: Uint8Array): boolean {
  let difference = 0;
  for (let index = 0; index < TAG_BYTES; index++) difference |= (a[index] as number) ^ (b[index] as number);
  return difference === 0;
}
