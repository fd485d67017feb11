/** A host name of 5,000 characters that are not ASCII takes more than 100 ms to parse. */
const MAX_URL_LENGTH = 512;

/** Parses a URL that a device has sent. Returns null if it is invalid or too long. */
export function parseUrl(text: string, base?: string): URL | null {
  return text.length <= MAX_URL_LENGTH ? URL.parse(text, base) : null;
}
