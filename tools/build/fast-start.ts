import { isBuiltin } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'rolldown';

const GLOBAL_PROCESS = '\0global-process';
const ED25519 = fileURLToPath(new URL('./ed25519.ts', import.meta.url));

/**
 * Replaces modules that take long to load in Node, and of which bundled packages use little.
 *
 * - `node:process`, by the global object. Importing the module reads all of its properties, which also opens the standard streams.
 * - The elliptic curve of libp2p's keys, by OpenSSL. libp2p needs it only to derive a public key.
 */
export const fastStart: Plugin = {
  name: 'fast-start',
  resolveId(id, importer = '') {
    if (id === 'node:process') return GLOBAL_PROCESS;
    return id === '@noble/curves/ed25519.js' && importer.includes('/@libp2p/crypto/') ? ED25519 : null;
  },
  load: (id) =>
    id === GLOBAL_PROCESS
      ? 'export default globalThis.process; export const { version } = globalThis.process;'
      : null,
  renderChunk: (code) => ({ code: withoutBuiltinImports(code), map: null }),
};

/** An import with a default binding, named bindings or both, as the bundler formats it. */
const IMPORT = /^import (?:([\w$]+),? )?(?:(\{.*\}) )?from "(.+)";$/gm;

/**
 * Replaces imports of built-in modules by `process.getBuiltinModule`. An import reads all properties of a module, and their getters load more
 * modules and the root certificates. Each statement stays on its line, so source maps remain valid.
 */
export function withoutBuiltinImports(code: string): string {
  return code.replace(
    IMPORT,
    (statement, whole: string | undefined, named: string | undefined, id: string) => {
      if (!isBuiltin(id)) return statement;
      const bindings = [whole, named?.replaceAll(' as ', ': ')].filter((binding) => binding !== undefined);
      return `const ${bindings.map((binding) => `${binding} = process.getBuiltinModule("${id}")`).join(', ')};`;
    },
  );
}
