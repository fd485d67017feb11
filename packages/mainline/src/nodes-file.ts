import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';

/**
 * Maximum number of saved nodes, and of entry points. `bittorrent-dht` follows the answers of a search only when they name more nodes than it
 * has started with, and it counts at most 20.
 */
export const MAX_NODES = 8;

/** Whether a value has the form `host:port`. The library throws in a later turn for an invalid port, which would end the process. */
export function isEndpoint(value: unknown): boolean {
  const port = typeof value === 'string' ? Number(/^[\w.-]+:(\d+)$/.exec(value)?.[1]) : 0;
  return port >= 1 && port <= 65_535;
}

/** Reads nodes of the DHT, as `host:port`. Returns none if the file does not exist or is damaged, because the entry points replace them. */
export function readNodes(path: string): readonly string[] {
  try {
    return readFileSync(path, 'utf8').split('\n').filter(isEndpoint).slice(0, MAX_NODES);
  } catch {
    return [];
  }
}

/** Replaces the saved nodes, unless none is known. */
export async function writeNodes(
  path: string,
  nodes: readonly { readonly host: string; readonly port: number }[],
): Promise<void> {
  if (nodes.length === 0) return;
  const lines = nodes.slice(0, MAX_NODES).map(({ host, port }) => `${host}:${port}\n`);
  await writeFile(path, lines.join(''));
}
