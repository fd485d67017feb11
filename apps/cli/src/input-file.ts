import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Context } from './context.ts';
import { usage } from './failure.ts';

/** Reads a file that an argument names. @throws {Failure} when it cannot be read. */
export async function readInput({ io }: Pick<Context, 'io'>, file: string): Promise<Buffer> {
  try {
    return await readFile(resolve(io.folder, file));
  } catch (cause) {
    throw usage(`cannot read ${file}: ${(cause as NodeJS.ErrnoException).code}`);
  }
}
