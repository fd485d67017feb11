import type { BackoffOptions, PeerId, Scope } from '@mosaik/primitives';
import type { Sequence } from '@mosaik/streams';
import type { LogIdentity } from '../log/log-storage.ts';
import type { Replicas } from './replicas.ts';
import type { Reach, ReadSession } from './requests.ts';
import type { Sink } from './sink.ts';

export interface LogSourceOptions {
  readonly scope: Scope;
  readonly reach: Reach;
  readonly replicas: Replicas;
  readonly identity: LogIdentity;
  readonly start: Sequence;
  /** Time of the block that ends at `start`, if it is known. */
  readonly lastMs?: number | undefined;
  /** Returns the hash of the block that ends at an offset, if the sink still has it. */
  readonly hashBefore?: (offset: Sequence) => Promise<Uint8Array | undefined>;
  /** Whether the start comes from a cursor. If the log no longer exists, this is then an error and not a gap. */
  readonly isResumed: boolean;
  /** Whether an earlier source of the log has reported `caughtUp` to the reader. Default false. */
  readonly isCaughtUp?: boolean;
  /** Whether missing data is awaited without a limit while the producer is busy. */
  readonly waitsForProducer?: boolean;
  /** Time after which data counts as missing if its replica has no free link for this node. Default: no limit. */
  readonly maxBusyMs?: number;
  readonly sink: Sink;
  readonly backoff: BackoffOptions;
  /** Called when a replica has begun to send the log continuously. */
  readonly onFollowing?: (session: ReadSession) => void;
  readonly onMisbehaviour: (peer: PeerId, error: Error) => void;
}
