import type { PeerId } from 'mosaik';
import type { Patch } from './patch.ts';
import type { QueueReport } from './queue-state.ts';

/** A node and its network, as a page shows them first. */
export interface NetworkInfo {
  readonly network: string;
  /** The node that observes the network. */
  readonly self: PeerId;
  readonly mayChange: boolean;
}

/** The newest data of a stream. */
export interface LiveData {
  /** Number of datums since the previous message, including those that are not listed. */
  readonly count: number;
  readonly datums: readonly { readonly producer: PeerId; readonly text: string }[];
}

/** The data of a dashboard. A node that is a member of the network provides it. */
export interface Source {
  readonly info: NetworkInfo;
  /** Reports the snapshots of the last minutes, and then each new one, as differences to the one before. */
  watch(onPatch: (patch: Patch) => void): Disposable;
  /** Reports which peers a page shows. Their data is then kept more current than that of others for 30 s. */
  prefer(peers: readonly PeerId[]): void;
  /** Subscribes to a stream. */
  watchData(stream: NamedStream, onData: (data: LiveData) => void): Disposable;
  /** Reads a queue and reports its state after each change. */
  watchQueue(name: string, onReport: (report: QueueReport) => void): Disposable;
  /** Retries a failed job, or all failed jobs. Returns their number. */
  retry(queueName: string, job?: string): Promise<number>;
}

/** A stream. Its id is required, because a definition can choose one that does not follow from the name. */
export interface NamedStream {
  readonly id: string;
  readonly name: string;
}
