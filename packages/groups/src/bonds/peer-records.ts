import { type Discovery, differAtMostInOffers, EntryRefusedError, type PeerEntry } from '@mosaik/discovery';
import { createLog, type Scope, shortId } from '@mosaik/primitives';
import { GroupCode } from '../codes.ts';
import type { BondConnection } from './connection.ts';

const log = createLog('groups:bonds');

/** Size of an entry above which changes of its offers are left to gossip, which sends only the differences. About 30 maps take this much. */
const LARGE_BYTES = 4 * 1024;

/** A running validation, and the newest entry that arrived during it. Older entries are skipped. */
interface Check {
  next: Uint8Array | undefined;
}

/** Exchanges signed catalog entries between connected members. A member's data and its admission then do not depend on gossip. */
export class PeerRecords {
  readonly #scope: Scope;
  readonly #discovery: Discovery;
  readonly #checks = new Map<BondConnection, Check>();
  #reported: number | undefined;
  /** The entry of this node when {@link revision} was last read. */
  #last: { readonly signed: Uint8Array; readonly content: PeerEntry } | undefined;
  #revision = 0;

  constructor(scope: Scope, discovery: Discovery) {
    this.#scope = scope;
    this.#discovery = discovery;
  }

  /** This node's signed catalog entry. */
  get own(): Uint8Array {
    return this.#discovery.signedMe;
  }

  /** Increases with each change of this node's entry that is sent over bonds. */
  get revision(): number {
    const [last, signed] = [this.#last, this.own];
    if (signed === last?.signed) return this.#revision;
    const content = this.#discovery.watchMe().value;
    this.#last = { signed, content };
    const hasNewOffers =
      last !== undefined && content !== last.content && differAtMostInOffers(content, last.content);
    if (!hasNewOffers || signed.length <= LARGE_BYTES) this.#revision++;
    return this.#revision;
  }

  /** Sends this node's entry to all peers if its revision has changed since the last call. */
  reportIfChanged(connections: Iterable<BondConnection>): void {
    const { revision } = this;
    if (revision === this.#reported) return;
    this.#reported = revision;
    for (const connection of connections) connection.reportEntry();
  }

  /** Passes a peer's entry to discovery, which validates it like any other entry. */
  take(connection: BondConnection, signed: Uint8Array): void {
    const running = this.#checks.get(connection);
    if (running !== undefined) {
      running.next = signed;
      return;
    }
    const check: Check = { next: signed };
    this.#checks.set(connection, check);
    this.#scope.spawn('entry', () => this.#run(connection, check));
  }

  async #run(connection: BondConnection, check: Check): Promise<void> {
    try {
      while (check.next !== undefined && !connection.isEnded) {
        const signed = check.next;
        check.next = undefined;
        await this.#feed(connection, signed);
      }
    } finally {
      this.#checks.delete(connection);
    }
  }

  async #feed(connection: BondConnection, signed: Uint8Array): Promise<void> {
    try {
      await this.#discovery.feed(signed, connection.peer);
    } catch (thrown) {
      if (!(thrown instanceof EntryRefusedError)) throw thrown;
      // Usually the entry is already known, because gossip was faster.
      log('an entry from %s: %s', shortId(connection.peer), thrown.reason);
      if (thrown.reason === 'malformed' || thrown.reason === 'forged')
        connection.fail(GroupCode.Malformed, `an entry that is ${thrown.reason}`);
    }
  }
}
