import type { Readable, Writable } from 'node:stream';
import { Network } from 'mosaik';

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
  const { stdin, stdout, stderr, env } = process;
  return { stdin, stdout, stderr, env, folder: process.cwd(), interrupted, createNetwork: Network.create };
}
