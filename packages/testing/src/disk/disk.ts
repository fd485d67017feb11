import { ClosedError, InvalidArgumentError, MosaikError, type Runtime, randomInt } from '@mosaik/primitives';
import type { Host } from '../world/host.ts';
import { DiskImage, type DiskWrite } from './image.ts';

/** Options of {@link createDisk}. */
export interface DiskOptions {
  /** Source of random numbers, which decide how much unsynced data survives a power loss and where damage occurs. Use `world.runtime`. */
  readonly runtime: Pick<Runtime, 'random'>;
  /** Duration of a sync, in ms. Default 1. */
  readonly syncMs?: number | (() => number) | undefined;
}

/** Position of damage on a disk. Parts that are not given are chosen randomly. */
export interface Damage {
  readonly file: string;
  /** Offset of the damaged byte in the file. */
  readonly offset: number;
}

/**
 * The disk of a host. Its content survives the end of processes. A killed process loses no data. After a power loss, synced data is intact.
 * Of later writes, a random prefix survives, and the last surviving write may be incomplete.
 */
export interface Disk {
  readonly host: Host;
  /** Names of the files, sorted. */
  readonly files: readonly string[];
  /** Number of writes that a power loss could discard now. */
  readonly unsynced: number;
  /** Opens the disk for the current process. Writes have no effect after that process has ended. */
  mount(): DiskMount;
  /** Returns the content of a file as the next process would read it, or undefined if the file does not exist. */
  read(file: string): Uint8Array | undefined;
  /** Delays the end of all syncs, including running ones, for a while or until the host crashes. Has no effect while the host is down. */
  stall(durationMs: number): void;
  /** Limits the total size of the files, in bytes. Undefined removes the limit. */
  limit(bytesMax: number | undefined): void;
  /** Makes all syncs fail that end from now on, until disposed. */
  failSyncs(): Disposable;
  /** Flips one bit. Returns its position, or undefined when the disk or the file is empty. */
  damage(at?: Partial<Damage>): Damage | undefined;
  /** Copies all files in their current state, including unsynced data, like a snapshot of a virtual machine. */
  copy(): DiskCopy;
  /** Replaces all files by those of a copy. @throws {InvalidArgumentError} when the host is up. */
  restore(copy: DiskCopy): void;
}

/** The state of all files at one moment. */
export type DiskCopy = DiskImage & { readonly __brand: 'DiskCopy' };

/** A disk as one process sees it. */
export interface DiskMount {
  /** Whether the process that has mounted the disk is still running. */
  readonly isAlive: boolean;
  readonly files: readonly string[];
  /** Returns a copy of a file's content, including unsynced data. `from` and `to` select a range of bytes, without `to`. */
  read(file: string, from?: number, to?: number): Uint8Array | undefined;
  /** Appends to a file, and creates it if necessary. @throws {DiskError} `full` */
  append(file: string, bytes: Uint8Array): void;
  /** Replaces the content of a small file atomically: after a crash it has the old or the new content. @throws {DiskError} `full` */
  replace(file: string, bytes: Uint8Array): void;
  truncate(file: string, length: number): void;
  rename(file: string, to: string): void;
  remove(file: string): void;
  /** Resolves when all earlier writes are durable. @throws {DiskError} `failed` */
  sync(): Promise<void>;
}

/** The disk is full, or a sync has failed. */
export class DiskError extends MosaikError {
  override readonly name = 'DiskError';
  readonly reason: 'full' | 'failed';

  constructor(reason: 'full' | 'failed') {
    super(reason === 'full' ? 'ERR_DISK_FULL' : 'ERR_DISK_FAILED', `the simulated disk: ${reason}`);
    this.reason = reason;
  }
}

/** Adds a disk to a host. */
export function createDisk(host: Host, options: DiskOptions): Disk {
  return new SimDisk(host, options);
}

class SimDisk implements Disk {
  readonly host: Host;
  readonly #options: DiskOptions;
  /** Content that reads return. */
  #cached = new DiskImage();
  /** Content that survives a power loss. */
  #durable = new DiskImage();
  /** Writes since the last sync. Invariant: applying them to `#durable` gives `#cached`. */
  #unsynced: DiskWrite[] = [];
  #stalledUntilMs = 0;
  #bytesMax = Number.POSITIVE_INFINITY;
  #failing = 0;

  constructor(host: Host, options: DiskOptions) {
    this.host = host;
    this.#options = options;
    host.onCrash(({ mode }) => {
      this.#stalledUntilMs = 0;
      if (mode === 'powerLoss') this.#losePower();
    });
  }

  get files(): readonly string[] {
    return this.#cached.files;
  }

  get unsynced(): number {
    return this.#unsynced.length;
  }

  mount(): DiskMount {
    if (!this.host.isUp) throw new ClosedError(`host ${this.host.name} is down: its disk cannot be mounted`);
    const { incarnation } = this.host;
    const isAlive = (): boolean => this.host.isUp && this.host.incarnation === incarnation;
    const write = (change: DiskWrite): void => {
      if (isAlive()) this.#write(change);
    };
    const disk = this;
    return {
      get isAlive() {
        return isAlive();
      },
      get files() {
        return disk.files;
      },
      read: (file, from, to) => this.#cached.read(file)?.slice(from, to),
      append: (file, bytes) => write({ kind: 'append', file, bytes: new Uint8Array(bytes) }),
      replace: (file, bytes) => write({ kind: 'replace', file, bytes: new Uint8Array(bytes) }),
      truncate: (file, length) => write({ kind: 'truncate', file, length }),
      rename: (file, to) => write({ kind: 'rename', file, to }),
      remove: (file) => write({ kind: 'remove', file }),
      // Timers of a dead process do not fire, so its syncs never end.
      sync: () => (isAlive() ? this.#sync() : new Promise<void>(() => {})),
    };
  }

  read(file: string): Uint8Array | undefined {
    return this.#cached.read(file)?.slice();
  }

  stall(durationMs: number): void {
    // A crash ends a stall, because the next process has a different clock.
    if (!this.host.isUp) return;
    this.#stalledUntilMs = Math.max(this.#stalledUntilMs, this.host.runtime.now() + durationMs);
  }

  limit(bytesMax: number | undefined): void {
    this.#bytesMax = bytesMax ?? Number.POSITIVE_INFINITY;
  }

  failSyncs(): Disposable {
    this.#failing++;
    let isOn = true;
    return {
      [Symbol.dispose]: () => {
        if (isOn) this.#failing--;
        isOn = false;
      },
    };
  }

  damage(at: Partial<Damage> = {}): Damage | undefined {
    const files = this.files.filter((file) => (this.#cached.read(file)?.length ?? 0) > 0);
    const file = at.file ?? files[this.#draw(files.length)];
    const size = (file === undefined ? undefined : this.#cached.read(file))?.length ?? 0;
    if (file === undefined || size === 0) return undefined;
    const offset = at.offset ?? this.#draw(size);
    if (offset >= size)
      throw new InvalidArgumentError('offset', `must be below ${size}, the size of ${file}`, offset);
    const mask = 1 << this.#draw(8);
    for (const image of [this.#cached, this.#durable]) flip(image.read(file), offset, mask);
    return { file, offset };
  }

  copy(): DiskCopy {
    return this.#cached.copy() as DiskCopy;
  }

  restore(copy: DiskCopy): void {
    if (this.host.isUp)
      throw new InvalidArgumentError('copy', 'must be restored while the host is down', 'a running host');
    this.#cached = copy.copy();
    this.#durable = copy.copy();
    this.#unsynced = [];
  }

  #write(change: DiskWrite): void {
    const added = 'bytes' in change ? change.bytes.length : 0;
    if (added > 0 && this.#cached.size + added > this.#bytesMax) throw new DiskError('full');
    this.#cached.apply(change);
    this.#unsynced.push(change);
  }

  #sync(): Promise<void> {
    const upTo = this.#unsynced.at(-1);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const { syncMs = 1 } = this.#options;
    this.#after(typeof syncMs === 'function' ? syncMs() : syncMs, () => {
      if (this.#failing > 0) {
        reject(new DiskError('failed'));
        return;
      }
      this.#settle(upTo);
      resolve();
    });
    return promise;
  }

  #after(delayMs: number, callback: () => void): void {
    const { runtime } = this.host;
    runtime.setTimer(delayMs, () => {
      const leftMs = this.#stalledUntilMs - runtime.now();
      if (leftMs > 0) this.#after(leftMs, callback);
      else callback();
    });
  }

  /** Makes all writes up to `upTo` durable, unless an earlier sync has done so. */
  #settle(upTo: DiskWrite | undefined): void {
    const at = upTo === undefined ? -1 : this.#unsynced.indexOf(upTo);
    for (const write of this.#unsynced.splice(0, at + 1)) this.#durable.apply(write);
  }

  #losePower(): void {
    const survivors = this.#draw(this.#unsynced.length + 1);
    for (const write of this.#unsynced.slice(0, survivors)) this.#durable.apply(write);
    const cut = this.#unsynced[survivors];
    if (cut?.kind === 'append') {
      const bytes = cut.bytes.slice(0, this.#draw(cut.bytes.length + 1));
      this.#durable.apply({ ...cut, bytes });
    }
    this.#unsynced = [];
    this.#cached = this.#durable.copy();
  }

  /** Returns a random integer in [0, count). */
  #draw(count: number): number {
    return count <= 1 ? 0 : randomInt(this.#options.runtime, count);
  }
}

function flip(bytes: Uint8Array | undefined, offset: number, mask: number): void {
  const byte = bytes?.[offset];
  if (bytes !== undefined && byte !== undefined) bytes[offset] = byte ^ mask;
}
