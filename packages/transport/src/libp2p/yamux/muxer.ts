import type { Connection, MessageStream, Stream, StreamMuxer, StreamMuxerFactory } from '@libp2p/interface';
import { type YamuxMuxerInit, yamux } from '@libp2p/yamux';
import { DecodeError, type Runtime, systemRuntime } from '@mosaik/primitives';
import { Uint8ArrayList } from 'uint8arraylist';
import { ESTABLISHED, type FlowControl } from '../../adapter/flow-control.ts';
import { joinLastChunks } from '../../link/channel.ts';
import { DATA, encodeFrame, type FrameData, type FrameHeader, FrameReader, WINDOW_UPDATE } from './frames.ts';
import { UnsentControls } from './unsent-controls.ts';

/** Value of a ping whose answer contains the time of its arrival, instead of this value. Yamux counts its own pings from 0. */
const TIMED_PING = 0xffff_ffff;
/** Flag of the answer to a ping. */
const ACK = 2;
/** Maximum number of messages with which a node answers the proposals of protocols on a stream. Nodes propose one, which takes two. */
const NEGOTIATION_ANSWERS_MAX = 4;

/** A connection or stream that can pass received data to its reader without an event or a copy. */
export interface DirectSource {
  /** Set by the reader. Called instead of a `message` event while no earlier data waits. The bytes are valid only during the call. */
  onBytes?: ((bytes: Uint8Array) => void) | undefined;
}

/** The members of a muxer of Yamux 8.0.16 that this module uses. */
interface YamuxMuxer {
  readonly streams: readonly YamuxStream[];
  onData(data: Uint8Array | Uint8ArrayList): void;
  handleFrame(frame: { readonly header: FrameHeader; readonly data: Uint8Array | undefined }): void;
  sendFrame(header: FrameHeader, data?: FrameData): boolean;
  sendPing(value: number, flag?: number): void;
  handlePingResponse(value: number): void;
  onRemoteStream(stream: Stream): void;
  send(frame: Uint8Array | Uint8ArrayList): boolean;
}

/** The members of a Yamux stream that this module uses. */
interface YamuxStream extends Stream, DirectSource, Pick<YamuxMuxer, 'sendFrame'> {
  readonly streamId: number;
  readonly state: number;
  readonly readBuffer: { readonly bufs: Uint8Array[] };
  sendWindowCapacity: number;
  readonly paused: boolean;
  readonly recvWindow: number;
  recvWindowCapacity: number;
  sendWindowUpdate(): void;
}

/**
 * Creates libp2p's Yamux with a shorter path for data. Yamux still opens and closes the streams, and handles all data that has to wait.
 *
 * On its own path, each frame passes through two buffers in each direction, and waits until it has arrived completely.
 */
export function createMuxers(
  init: YamuxMuxerInit,
  runtime: Pick<Runtime, 'now'> = systemRuntime,
): () => StreamMuxerFactory {
  return () => {
    const factory: StreamMuxerFactory = yamux(init)();
    const create = factory.createStreamMuxer.bind(factory);
    factory.createStreamMuxer = (connection) =>
      withTimedPings(withShortNegotiations(withOwnFrames(create(connection), connection)), runtime);
    return factory;
  };
}

function withOwnFrames(created: StreamMuxer, connection: MessageStream & DirectSource): StreamMuxer {
  const muxer = created as unknown as YamuxMuxer;
  const reader = new FrameReader((header, data) => {
    if (data !== undefined && deliver(muxer, header, data)) return;
    muxer.handleFrame({ header, data: data?.slice() });
    if (data !== undefined) joinLastChunks(streamOf(muxer, header.streamID)?.readBuffer.bufs ?? []);
  });
  connection.onBytes = (bytes) => {
    try {
      reader.push(bytes);
    } catch (thrown) {
      // The same as in Yamux's listener. The muxer cannot abort if the connection is closing.
      try {
        created.abort(thrown as Error);
      } catch {}
      connection.abort(thrown as Error);
    }
  };
  muxer.onData = (data) => {
    if (data instanceof Uint8Array) reader.push(data);
    else for (const chunk of data) reader.push(chunk);
  };
  const controls = new UnsentControls();
  muxer.sendFrame = (header, data) => {
    // All connections have this field, although only the type of streams declares it.
    const { writeStatus } = connection as Stream;
    const isClosed = writeStatus === 'closing' || writeStatus === 'closed';
    // Data can still arrive then. Yamux answers it within a listener, where the error of a write would be uncaught.
    if (header.type !== DATA && isClosed) return false;
    try {
      const frame = encodeFrame(header, data);
      const { byteLength } = frame;
      const hasRoom = muxer.send(frame);
      if (controls.add(byteLength, header.type === DATA, connection.writeBufferLength))
        connection.abort(new Error('the peer does not read the answers that it requests'));
      return hasRoom;
    } catch (thrown) {
      // Noise aborts a connection after 2^32 frames. Its streams report that by their events, and the node connects again.
      if (connection.status === 'aborted') return false;
      throw thrown;
    }
  };
  return created;
}

/** Passes data to the reader of its stream. Returns false, and does nothing, if the frame needs more than that. */
function deliver(muxer: YamuxMuxer, { flag, streamID, length }: FrameHeader, data: Uint8Array): boolean {
  const stream = flag === 0 && length > 0 ? streamOf(muxer, streamID) : undefined;
  if (stream?.onBytes === undefined || !isRead(stream) || stream.recvWindowCapacity < length) return false;
  stream.recvWindowCapacity -= length;
  stream.onBytes(data);
  stream.sendWindowUpdate();
  return true;
}

function streamOf({ streams }: YamuxMuxer, id: number): YamuxStream | undefined {
  for (const stream of streams) if (stream.streamId === id) return stream;
  return undefined;
}

function isRead(stream: Stream): boolean {
  const isOpen = stream.readStatus === 'readable' && stream.remoteWriteStatus === 'writable';
  return isOpen && stream.readBufferLength === 0;
}

/** libp2p answers any number of proposals, and keeps these answers in memory if the peer does not read them. An error makes it reset the stream. */
function withShortNegotiations(created: StreamMuxer): StreamMuxer {
  const muxer = created as unknown as YamuxMuxer;
  const accept = muxer.onRemoteStream.bind(muxer);
  muxer.onRemoteStream = (stream) => {
    const send = stream.send.bind(stream);
    let answers = 0;
    stream.send = (data) => {
      if (stream.protocol === '' && ++answers > NEGOTIATION_ANSWERS_MAX)
        throw new DecodeError('limit', 'too many proposals of protocols');
      return send(data);
    };
    accept(stream);
  };
  return created;
}

function withTimedPings(created: StreamMuxer, runtime: Pick<Runtime, 'now'>): StreamMuxer {
  const muxer = created as unknown as YamuxMuxer;
  const send = muxer.sendPing.bind(muxer);
  muxer.sendPing = (value, flag) =>
    send(flag === ACK && value === TIMED_PING ? runtime.now() >>> 0 : value, flag);
  return created;
}

/**
 * Sends a ping, which the other muxer answers even if its streams are paused. Answers arrive in order, with the time of the peer's clock. An
 * unchanged Yamux always reports the same time. If `onAnswer` returns false, the answer was not requested, and the connection ends.
 */
export function sendPing(connection: Connection, onAnswer: (arrivedAtMs: number) => boolean): void {
  const { muxer } = connection as unknown as { readonly muxer: YamuxMuxer };
  muxer.handlePingResponse = (arrivedAtMs) => {
    if (!onAnswer(arrivedAtMs)) throw new DecodeError('malformed', 'an answer without a ping');
  };
  muxer.sendPing(TIMED_PING);
}

/** Lets `windows` decide when a stream grants more data. Yamux itself would wait until half of the window is used, and a slow reader would seem stalled. */
export function controlWindow(readable: Stream, windows: FlowControl): void {
  const stream = readable as YamuxStream;
  const { sendWindowUpdate } = stream;
  stream.sendWindowUpdate = () => {
    if (stream.state !== ESTABLISHED || stream.paused) return sendWindowUpdate.call(stream);
    const length = stream.recvWindow - stream.recvWindowCapacity;
    if (length <= 0) return;
    stream.recvWindowCapacity += length;
    stream.sendFrame({ type: WINDOW_UPDATE, flag: 0, streamID: stream.streamId, length });
  };
  windows.tune(stream);
}

/** Like `send` of a writable stream from {@link createMuxers}. `length` is the number of bytes in all chunks. */
export function sendChunks(writable: Stream, chunks: readonly Uint8Array[], length: number): boolean {
  const stream = writable as YamuxStream;
  const isQueued = stream.writableNeedsDrain || stream.writeBufferLength > 0;
  if (isQueued || stream.state !== ESTABLISHED || stream.sendWindowCapacity < length)
    return stream.send(new Uint8ArrayList(...chunks));
  stream.sendWindowCapacity -= length;
  return stream.sendFrame({ type: DATA, flag: 0, streamID: stream.streamId, length }, chunks);
}
