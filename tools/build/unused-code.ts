import type { Plugin } from 'rolldown';
import { UNUSED_CONNECTIONS } from './unused-connections.ts';
import { UNUSED_CRYPTO } from './unused-crypto.ts';
import { UNUSED } from './unused-modules.ts';

/** The functions of a module, and the methods of its classes, as TypeScript formats them. */
const FUNCTIONS = /^((?:export )?(?:async )?function )(\w+)\(.*?^\}/gms;
const METHODS = /^( {4}(?:static )?(?:async )?\*?)(\w+)\(.*?^ {4}\}/gms;

/**
 * Returns a module without the bodies of its unused functions. Undefined if all are used.
 *
 * @throws {Error} when an update of the library no longer contains a function to remove.
 */
export function removeUnused(source: string, id: string, platform: 'node' | 'browser'): string | undefined {
  const unused = [...UNUSED_CONNECTIONS, ...UNUSED_CRYPTO, ...UNUSED].find(
    ({ module, onlyInBrowsers }) =>
      id.endsWith(`/node_modules/${module}`) && !(onlyInBrowsers && platform === 'node'),
  );
  if (unused === undefined) return undefined;
  const { names, pattern, reason, isWholeModule, isCalled } = unused;
  if (unused.replacement !== undefined) return unused.replacement;
  if (pattern !== undefined && source.search(pattern) < 0)
    throw new Error(`${id} has changed: it does not match ${pattern}`);
  const code = pattern === undefined ? source : source.replace(pattern, '');
  if (pattern !== undefined && names === undefined) return code;
  const body = isCalled ? ' return {}; ' : ` throw new Error(${JSON.stringify(reason)}); `;
  const removed = new Map<string, string>();
  const remove = (whole: string, head: string, name: string): string => {
    if (!(names?.includes(name) ?? head.startsWith('export'))) return whole;
    removed.set(name, `${head}${name}() {${body}}`);
    // No module imports a method, so a page does not even need its name.
    const isOmitted = unused.onlyInBrowsers && !isCalled && head.startsWith(' ');
    return isOmitted ? '' : `${head}${name}() {${body}}`;
  };
  const withoutFunctions = code.replace(FUNCTIONS, remove);
  const shorter = names === undefined ? withoutFunctions : withoutFunctions.replace(METHODS, remove);
  if (removed.size < (names?.length ?? 1))
    throw new Error(`${id} has changed: it does not contain ${names?.join(', ') ?? 'functions'}`);
  return isWholeModule ? [...removed.values()].join('\n') : shorter;
}

/** Statements of one line that log something and call nothing else. In a browser tab, mosaik gives libp2p a silent logger. */
const LOGS = /^ +(\w+\.)?log(\.trace|\.error)?\([^()\n]*\);$/gm;

export const withoutUnusedCode = (platform: 'node' | 'browser'): Plugin => ({
  name: 'without-unused-code',
  transform(code, id) {
    const used = removeUnused(code, id, platform) ?? code;
    const isSilent = platform === 'browser' && /\/node_modules\/(libp2p|@libp2p\/[^/]+)\/dist\//.test(id);
    const shorter = isSilent ? used.replace(LOGS, ';') : used;
    return shorter === code ? null : { code: shorter, map: null };
  },
});
