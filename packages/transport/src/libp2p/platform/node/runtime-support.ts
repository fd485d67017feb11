import { UnsupportedRuntimeError } from '@mosaik/primitives';

type Versions = Pick<NodeJS.ProcessVersions, 'node'>;

/** @throws {UnsupportedRuntimeError} when this version of Node, Bun or Deno is too old. */
export function requireSupportedRuntime(versions: Versions = process.versions): void {
  // Bun and Deno report the version of Node that they are compatible with, which is behind their features.
  const other = ['bun', 'deno'].find((name) => name in versions);
  if (Number.parseInt(versions.node, 10) >= (other === undefined ? 26 : 24)) return;
  throw new UnsupportedRuntimeError(
    other === undefined
      ? `mosaik needs Node 26 or newer, and this is Node ${versions.node}. Install a newer version of Node`
      : `this version of ${other} is too old for mosaik. Install a newer one`,
  );
}
