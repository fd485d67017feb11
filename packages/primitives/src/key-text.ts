import { InvalidArgumentError } from './errors.ts';
import { idToBytes, isUniqueId } from './ids/index.ts';

const FILE_NAME = /\/|\.key$/;
/** 32 bytes in base64, which can contain slashes. */
const BASE64_KEY = /^[A-Za-z0-9+/]{43}=?$/;

const KEY_BYTES = 32;

/**
 * Returns the 32 bytes of a key or secret given as bytes. These are the key itself, or the content of a file with its 64 hexadecimal
 * characters, as `mosaik keygen` writes it. Returns undefined if they are neither.
 */
export function keyBytes(from: Uint8Array): Uint8Array | undefined {
  if (from.length === KEY_BYTES) return from;
  const text = new TextDecoder().decode(from).trim().toLowerCase();
  return isUniqueId(text) ? idToBytes(text) : undefined;
}

/**
 * Returns a key or secret given as text, without the white space around it: a key that is read from a file usually ends in a newline.
 *
 * @param argument Name of the argument, for messages. They never contain the text.
 * @throws {InvalidArgumentError} when the text is empty, was decoded from UTF-16 as UTF-8, or is the path of a file: it contains a slash or ends in `.key`.
 */
export function keyText(argument: string, text: string): string {
  const key = text.trim();
  if (key === '') throw new InvalidArgumentError(argument, 'must not be an empty string', '""');
  if (key.includes('\0'))
    throw new InvalidArgumentError(argument, 'must be read from a file in UTF-8', 'text in UTF-16');
  if (BASE64_KEY.test(key) || !FILE_NAME.test(key)) return key;
  throw new InvalidArgumentError(argument, 'must be the key itself', 'a string that looks like a path', {
    remedy: `Pass the content of the file: readFileSync(path, 'utf8')`,
  });
}
