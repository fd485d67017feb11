// Replaces each package of this workspace by its bundle (see `bundles.ts`). A preload script of Node (`--import`).

import { existsSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';

const SOURCE = /^(file:.*\/(?:packages|apps)\/[^/]+)\/src\/(.+)\.ts$/;

/** The workers of vitest inherit this script, but must load sources. Their tests also import source files by path, which are in no bundle. */
const runsTests = isMainThread && /[/\\]vitest[/\\]dist[/\\]/.test(process.argv[1] ?? '');

if (!runsTests) registerHooks({ resolve });

/** @type {import('node:module').ResolveHookSync} */
function resolve(specifier, context, next) {
  const resolved = next(specifier, context);
  const source = specifier.startsWith('.') ? null : SOURCE.exec(resolved.url);
  if (source === null) return resolved;
  const url = `${source[1]}/dist/${source[2]}.js`;
  return existsSync(fileURLToPath(url)) ? { ...resolved, url, format: 'module' } : resolved;
}
