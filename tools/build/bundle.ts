// Bundles the package in whose folder it runs. `dist` gets one file for each export.
//
// Each file in `publishConfig`, such as `./dist/sqlite/index.js`, is built from the source with the same path, `src/sqlite/index.ts`.
// Programs that run as processes are passed as arguments (`node.ts`), as the module that starts them looks for them in its own folder.
// Those of threads are inlined. `dependencies` and `peerDependencies` are not bundled. `LICENSES.txt` contains the licences of everything else.
//
// For browsers, each module remains a file, so that the bundlers of users can leave out what a page does not need at first. With `--whole-browser`, these
// files also contain all dependencies. Otherwise esbuild would load all modules of a package at first if a page needs one of them later.

import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { type Plugin, rolldown } from 'rolldown';
import { fastStart } from './fast-start.ts';
import { licencesOf } from './licences.ts';
import { withoutUnusedCode } from './unused-code.ts';
import { inlineWorkers } from './workers.ts';

const SOURCE = 'src';
const OUTPUT = 'dist';
const ROOT = join(import.meta.dirname, '../..');

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly publishConfig: {
    readonly bin?: Readonly<Record<string, string>>;
    readonly exports: Readonly<
      Record<string, string | { readonly browser?: string; readonly default: string }>
    >;
  };
}

/** Removes the code for signals and uncaught errors of a process. */
const NO_PROCESS = { 'typeof process': '"undefined"' };

type Platform = 'node' | 'browser';

const manifest = JSON.parse(readFileSync('package.json', 'utf8')) as Manifest;
const { bin = {}, exports } = manifest.publishConfig;
/** Dependencies of which packages use little. Their code is bundled without the rest, so that a node starts faster. Declarations need their types. */
const BUNDLED = ['@scure/base', 'croner', 'valibot'];
/** Node needs a twentieth of a start to load these. The bundler of a page shares them between packages instead. */
const BUNDLED_FOR_NODE = ['@noble/hashes', 'sorted-btree'];
/** Safari lacks these symbols. Compilers then use the registered ones for `using`. */
const DISPOSE_SYMBOLS = Object.fromEntries(
  ['Symbol.dispose', 'Symbol.asyncDispose'].map((name) => [name, `(${name} ?? Symbol.for('${name}'))`]),
);
const installed = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies }).filter(
  (name) => !BUNDLED.includes(name),
);
const { values, positionals: programs } = parseArgs({
  options: { 'whole-browser': { type: 'boolean', default: false } },
  allowPositionals: true,
});

/** Bundles all modules for one platform into a folder. They share chunks, so that each class exists only once. */
async function bundle(platform: Platform, folder: string, files: readonly string[]): Promise<void> {
  if (files.length === 0) return;
  const inlined = new Set<string>();
  const external = externalsOf(platform);
  const build = await rolldown({
    input: Object.fromEntries(files.map((file) => [withoutExtension(file), join(SOURCE, file)])),
    platform,
    external: (id) =>
      (id.startsWith('node:') && id !== 'node:process') ||
      external.some((name) => id === name || id.startsWith(`${name}/`)),
    transform: {
      target: 'es2024',
      define: platform === 'browser' ? { ...DISPOSE_SYMBOLS, ...NO_PROCESS } : {},
    },
    plugins: [
      inlineWorkers(inlined),
      licencesOf(join(folder, 'LICENSES.txt'), inlined),
      withoutForeignMaps,
      withoutModuleUrl,
      withoutUnusedCode(platform),
      ...(platform === 'node' ? [fastStart] : []),
    ],
  });
  await build.write({
    dir: folder,
    format: 'esm',
    sourcemap: true,
    sourcemapExcludeSources: true,
    entryFileNames: ({ name }) => `${moduleName(name)}.js`,
    chunkFileNames: 'chunks/[name].js',
    ...(platform === 'browser' ? { preserveModules: true, preserveModulesRoot: ROOT } : {}),
    keepNames: true,
    // Declarations contain the documentation. Some of these comments have characters beyond Latin-1, which double the memory for a whole file.
    comments: { jsdoc: false },
  });
  await build.close();
}

function externalsOf(platform: Platform): readonly string[] {
  if (platform === 'node') return installed.filter((name) => !BUNDLED_FOR_NODE.includes(name));
  return values['whole-browser'] ? [] : installed;
}

/** Returns the path of a preserved module. Package managers would not publish a folder `node_modules`. */
function moduleName(name: string): string {
  return name.replace(/^.*node_modules\//, 'libraries/').replace(/^packages\/([^/]+)\/src\//, '$1/');
}

/** Returns the sources of exported files: `./dist/link/index.js` is built from `link/index.ts`. */
function sourcesOf(outputs: readonly (string | undefined)[], folder: string): string[] {
  return outputs.flatMap((file) =>
    file === undefined ? [] : `${withoutExtension(relative(folder, file))}.ts`,
  );
}

function withoutExtension(file: string): string {
  return file.replace(/\.[jt]s$/, '');
}

/** Removes bundled packages from source maps, as their sources are not published. */
const withoutForeignMaps: Plugin = {
  name: 'without-foreign-maps',
  load(id) {
    if (!/\/node_modules\/.*\.m?js$/.test(id)) return null;
    return { code: readFileSync(id, 'utf8'), map: { mappings: '' } };
  },
};

/** Loads built-in modules without the URL of the module, which is undefined when a program is bundled as CommonJS. Direct calls load other files, and stay. */
const withoutModuleUrl: Plugin = {
  name: 'without-module-url',
  renderChunk: (code) => ({
    code: code.replace(/[\w$]*createRequire\(import\.meta\.url\)(?!\()/g, 'process.getBuiltinModule'),
    map: null,
  }),
};

// An export that is a string is not built, such as `./package.json`.
const entries = Object.values(exports).filter((entry) => typeof entry !== 'string');
const ofNode = [...entries.map((entry) => entry.default), ...Object.values(bin)];
const ofBrowsers = entries.map((entry) => entry.browser);
await bundle('node', OUTPUT, [...sourcesOf(ofNode, OUTPUT), ...programs]);
await bundle('browser', join(OUTPUT, 'browser'), sourcesOf(ofBrowsers, join(OUTPUT, 'browser')));
