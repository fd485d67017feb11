import { UnsupportedRuntimeError } from '@mosaik/primitives';
import type * as Node from '../node/files.ts';

const refuse = async (path: string): Promise<never> => {
  throw new UnsupportedRuntimeError(
    `a browser has no files, so it cannot open "${path}". Pass the content instead, or leave out the option`,
  );
};

export const HAS_FILES: typeof Node.HAS_FILES = false;
export const absolutePath: typeof Node.absolutePath = String;
export const readBytes: typeof Node.readBytes = refuse;
export const readText: typeof Node.readText = refuse;
export const replaceFile: typeof Node.replaceFile = refuse;
export const stateFile: typeof Node.stateFile = (path) => ({
  read: () => refuse(path),
  write: () => refuse(path),
});
