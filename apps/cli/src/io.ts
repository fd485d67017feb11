import { fstatSync, write, writeFileSync } from 'node:fs';
import { type Readable, Writable } from 'node:stream';
import { Network } from 'mosaik';

const STDOUT = 1;

/** An output stream. `isTTY` is true for a terminal. */
export type Output = Writable & {
  readonly isTTY?: boolean | undefined;
  readonly columns?: number | undefined;
  readonly rows?: number | undefined;
};

/** Everything that commands use of their process: input, output, environment and signals. Tests replace it. */
export interface ProcessIo {
  readonly stdin: Readable & { readonly isTTY?: boolean | undefined };
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Folder that relative paths refer to. */
  readonly folder: string;
  /** Aborted by Ctrl-C, by SIGTERM or SIGHUP, or when the reader of standard output has closed it. */
  readonly interrupted: AbortSignal;
  readonly createNetwork: typeof Network.create;
}

/** The input, output and environment of this process. */
export function processIo(interrupted: AbortSignal): ProcessIo {
  const { stdin, stderr, env } = process;
  const stdout = fstatSync(STDOUT).isFile() ? fileOutput(STDOUT) : process.stdout;
  return { stdin, stdout, stderr, env, folder: process.cwd(), interrupted, createNetwork: Network.create };
}

/** Node's own stream for a file ignores a partial write, so a full disk would cut off the last output without an error. */
function fileOutput(descriptor: number): Output {
  return new Writable({
    write(chunk: Uint8Array, _encoding, done) {
      try {
        writeFileSync(descriptor, chunk);
      } catch (thrown) {
        return done(thrown as Error);
      }
      done();
    },
  });
}

/**
 * Makes a stream of this process write in another thread. Otherwise a slow reader blocks the event loop if the stream is a terminal, or a pipe
 * that a child process has inherited, as with `2>&1`.
 */
export function writeInBackground(output: Output & { readonly fd?: number }): void {
  const { fd } = output;
  // The console of Windows would not decode the bytes as UTF-8.
  if (fd === undefined || (output.isTTY === true && process.platform === 'win32')) return;
  const writeWhenReady = output._write.bind(output);
  const writeAll = (bytes: Uint8Array, done: (error?: Error | null) => void): void =>
    write(fd, bytes, (error, count) => {
      // Node's own stream can wait for a pipe that does not block.
      if (error?.code === 'EAGAIN') writeWhenReady(bytes, 'buffer' as BufferEncoding, done);
      else if (error !== null || count === bytes.length) done(error);
      else writeAll(bytes.subarray(count), done);
    });
  Object.assign(output, { _writev: null });
  output._write = (chunk, encoding, done) => writeAll(Buffer.from(chunk, encoding), done);
}
