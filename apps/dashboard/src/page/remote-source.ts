import type { PeerId } from 'mosaik';
import type { Patch } from '../observe/patch.ts';
import type { QueueReport } from '../observe/queue-state.ts';
import type { LiveData, NamedStream, NetworkInfo, Source } from '../observe/source.ts';

/** Time without an event after which the server counts as disconnected, in ms. A stopped process or tunnel leaves its connections open. */
const SILENCE_MS = 8_000;

/** A source on the server that has served this page. */
export class RemoteSource implements Source {
  readonly info: NetworkInfo;
  readonly #onConnection: (isConnected: boolean) => void;

  private constructor(info: NetworkInfo, onConnection: (isConnected: boolean) => void) {
    this.info = info;
    this.#onConnection = onConnection;
  }

  /** Connects to the server. `onConnection` is called when the connection is lost, and before snapshots follow a new one. */
  static async connect(onConnection: (isConnected: boolean) => void): Promise<RemoteSource> {
    const response = await fetch('info');
    return new RemoteSource((await response.json()) as NetworkInfo, onConnection);
  }

  watch(onPatch: (patch: Patch) => void): Disposable {
    return listen('snapshots', onPatch, this.#onConnection);
  }

  prefer(peers: readonly PeerId[]): void {
    // A failure is shown by the state of the connection.
    fetch(`prefer?${new URLSearchParams({ peers: peers.join(' ') })}`, { method: 'POST' }).catch(() => {});
  }

  watchData({ id, name }: NamedStream, onData: (data: LiveData) => void): Disposable {
    return listen(`data?${new URLSearchParams({ id, name })}`, onData);
  }

  watchQueue(name: string, onReport: (report: QueueReport) => void): Disposable {
    return listen(`queue?${new URLSearchParams({ name })}`, onReport);
  }

  async retry(name: string, job?: string): Promise<number> {
    const query = new URLSearchParams({ name, ...(job === undefined ? {} : { job }) });
    const response = await fetch(`retry?${query}`, { method: 'POST' });
    if (!response.ok) throw new Error(await response.text());
    return (await response.json()) as number;
  }
}

function listen<Message>(
  path: string,
  onMessage: (message: Message) => void,
  onConnection?: (isConnected: boolean) => void,
): Disposable {
  let events: EventSource;
  let silence: number | undefined;
  const onAlive = (): void => {
    window.clearTimeout(silence);
    silence = window.setTimeout(() => {
      events.close();
      onConnection?.(false);
      open();
    }, SILENCE_MS);
  };
  const open = (): void => {
    events = new EventSource(path);
    events.addEventListener('alive', onAlive);
    events.onmessage = ({ data }: MessageEvent<string>) => {
      onAlive();
      onMessage(JSON.parse(data) as Message);
    };
    events.onopen = () => onConnection?.(true);
    events.onerror = () => onConnection?.(false);
    onAlive();
  };
  open();
  return {
    [Symbol.dispose]() {
      window.clearTimeout(silence);
      events.close();
    },
  };
}
