import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import * as v from 'valibot';
import { usage } from '../failure.ts';
import type { ProcessIo } from '../io.ts';

const texts = v.array(v.string());

/** Settings from a file. Command line and environment have priority. */
export interface SettingsFile {
  readonly network?: string | undefined;
  /** Path of the invite. */
  readonly invite?: string | undefined;
  /** Path of the membership pass. */
  readonly pass?: string | undefined;
  /** Path of the file for revocations. */
  readonly revocations?: string | undefined;
  readonly open?: boolean | undefined;
  readonly bootstrap?: readonly string[] | undefined;
  readonly listen?: readonly string[] | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly secretKeyFile?: string | undefined;
  readonly preset?: string | undefined;
  readonly find?: readonly string[] | undefined;
  readonly mdns?: boolean | undefined;
  /** Address at which to serve metrics. */
  readonly metrics?: string | undefined;
}

const fileSchema = v.strictObject({
  network: v.optional(v.string()),
  invite: v.optional(v.string()),
  pass: v.optional(v.string()),
  revocations: v.optional(v.string()),
  open: v.optional(v.boolean()),
  bootstrap: v.optional(texts),
  listen: v.optional(texts),
  tags: v.optional(texts),
  secretKeyFile: v.optional(v.string()),
  preset: v.optional(v.picklist(['local', 'lan', 'wan'])),
  find: v.optional(texts),
  mdns: v.optional(v.boolean()),
  metrics: v.optional(v.string()),
});

/** Settings file in the working folder that is read if no other one is given. */
const DEFAULT_NAME = 'mosaik.json';

/**
 * Reads the settings file: the given one, or `mosaik.json` in the working folder if it exists. Relative paths in it refer to its folder.
 *
 * @throws {Failure} when the file cannot be read or contains an unknown or invalid setting.
 */
export function readSettingsFile(
  named: string | undefined,
  { folder }: Pick<ProcessIo, 'folder'>,
): SettingsFile {
  const path = resolve(folder, named ?? DEFAULT_NAME);
  if (named === undefined && !existsSync(path)) return {};
  const read = parse(path);
  if (typeof read === 'object' && read !== null && 'secretKey' in read)
    throw usage(
      `${path} contains a secret key`,
      'store the key in a separate file, and set "secretKeyFile" to its path',
    );
  const result = v.safeParse(fileSchema, read);
  if (!result.success) {
    const [issue] = result.issues;
    throw usage(`${path}: ${v.getDotPath(issue) ?? 'settings'}: ${issue.message}`);
  }
  const { secretKeyFile, invite, pass, revocations, ...rest } = result.output;
  const fileAt = (file: string | undefined): string | undefined => file && resolve(dirname(path), file);
  return {
    ...rest,
    secretKeyFile: fileAt(secretKeyFile),
    invite: fileAt(invite),
    pass: fileAt(pass),
    revocations: fileAt(revocations),
  };
}

function parse(path: string): unknown {
  let text: string;
  try {
    // The decoder removes the byte order mark that Windows adds.
    text = new TextDecoder().decode(readFileSync(path));
  } catch (cause) {
    throw usage(`cannot read ${path}: ${(cause as Error).message}`);
  }
  try {
    return JSON.parse(text);
  } catch (cause) {
    // The rest of the message may quote the file, which may contain a secret.
    const place = / at position .*/.exec((cause as Error).message)?.[0] ?? '';
    throw usage(`${path} is not JSON${place}`);
  }
}
