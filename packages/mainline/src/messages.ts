/** A value in bencoding, see BEP 3. A string has one character for each byte. */
type Value = string | number | readonly Value[] | Dictionary;
type Dictionary = ReadonlyMap<string, Value>;

/** The nodes of the DHT keep their messages below the size of one packet. */
const MAX_MESSAGE_BYTES = 2_048;
const MAX_DEPTH = 4;
const ID_BYTES = 20;
const MAX_TOKEN_BYTES = 64;
/** The queries of BEP 5. Those of BEP 44 would let any host store values at this node, and send them to a forged address. */
const QUERIES: ReadonlySet<Value | undefined> = new Set(['ping', 'find_node', 'get_peers', 'announce_peer']);

const isId = (value: Value): boolean => typeof value === 'string' && value.length === ID_BYTES;

/** Rules for the arguments of queries and for the fields of answers. */
const FIELDS: Readonly<Record<string, (value: Value) => boolean>> = {
  id: isId,
  target: isId,
  info_hash: isId,
  token: (value) => typeof value === 'string' && value.length <= MAX_TOKEN_BYTES,
  port: (value) => typeof value === 'number',
  nodes: (value) => typeof value === 'string',
  values: (value) => Array.isArray(value) && value.every((peer) => typeof peer === 'string'),
};

/**
 * Whether a datagram is a message of BEP 5 whose fields have the required types. `bittorrent-dht` does not check this, and its decoder never
 * returns from a negative length.
 */
export function isValidMessage(datagram: Buffer): boolean {
  if (datagram.length > MAX_MESSAGE_BYTES) return false;
  const message = new Decoder(datagram.toString('latin1')).read(MAX_DEPTH);
  if (!(message instanceof Map) || typeof message.get('t') !== 'string') return false;
  const kind = message.get('y');
  if (kind === 'q') return QUERIES.has(message.get('q')) && hasValidFields(message.get('a'));
  if (kind === 'r') return hasValidFields(message.get('r'));
  const error = message.get('e');
  // The library also reads the fields of an answer in an error.
  return (
    kind === 'e' &&
    !message.has('r') &&
    Array.isArray(error) &&
    error.every((part) => typeof part !== 'object')
  );
}

function hasValidFields(fields: Value | undefined): boolean {
  if (!(fields instanceof Map) || !fields.has('id')) return false;
  return Object.entries(FIELDS).every(([name, isValid]) => !fields.has(name) || isValid(fields.get(name)));
}

class Decoder {
  readonly #text: string;
  /** Matches an integer, the length of a string, or the start of a list or dictionary. Its `lastIndex` is the position in the text. */
  readonly #token = /i(-?\d+)e|(\d+):|[ld]/y;

  constructor(text: string) {
    this.#text = text;
  }

  /** Returns the next value, or undefined if it is malformed or has more than `depth` levels. */
  read(depth: number): Value | undefined {
    const [token, integer, length] = this.#token.exec(this.#text) ?? [];
    if (integer !== undefined) return Number(integer);
    if (length !== undefined) return this.#readString(Number(length));
    if (token === undefined || depth === 0) return undefined;
    const items = this.#readItems(depth - 1);
    return token === 'l' ? items : items && dictionaryOf(items);
  }

  #readString(length: number): string | undefined {
    const start = this.#token.lastIndex;
    if (start + length > this.#text.length) return undefined;
    this.#token.lastIndex += length;
    return this.#text.slice(start, start + length);
  }

  #readItems(depth: number): Value[] | undefined {
    const items: Value[] = [];
    while (this.#text[this.#token.lastIndex] !== 'e') {
      const item = this.read(depth);
      if (item === undefined) return undefined;
      items.push(item);
    }
    this.#token.lastIndex++;
    return items;
  }
}

function dictionaryOf(items: readonly Value[]): Dictionary | undefined {
  const dictionary = new Map<string, Value>();
  for (let index = 0; index < items.length; index += 2) {
    const [key, value] = items.slice(index, index + 2);
    // The library decodes into plain objects, where this key replaces the prototype.
    if (typeof key !== 'string' || key === '__proto__' || value === undefined) return undefined;
    dictionary.set(key, value);
  }
  return dictionary;
}
