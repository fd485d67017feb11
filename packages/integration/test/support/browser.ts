import { once } from 'node:events';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chromium, type Page } from 'playwright-core';
import { type OutputChunk, type Plugin, rolldown } from 'rolldown';
import { guides } from './guide.ts';

const PAGES = fileURLToPath(new URL('../pages/', import.meta.url));
const PACKAGES = fileURLToPath(new URL('../../../', import.meta.url));
/** The pages in the guide on browsers. */
const GUIDE_PAGES = ['page', 'notes', 'visits'] as const;

/** The installed Chromium, or undefined. No test downloads one. */
export const CHROMIUM: string | undefined = [
  process.env['CHROMIUM'] ?? '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
].find(existsSync);

interface Manifest {
  readonly name: string;
  readonly publishConfig?: {
    readonly exports: Readonly<Record<string, { readonly browser?: string; readonly default: string }>>;
  };
}

/** Resolves the packages of this workspace to the files that users get. The tests have built them before (`tools/vitest/bundles.ts`). */
function publishedPackages(): Plugin {
  const files = new Map<string, string>();
  for (const path of globSync('*/package.json', { cwd: PACKAGES })) {
    const { name, publishConfig } = JSON.parse(readFileSync(join(PACKAGES, path), 'utf8')) as Manifest;
    for (const [entry, { browser, default: file }] of Object.entries(publishConfig?.exports ?? {}))
      files.set(join(name, entry), join(PACKAGES, dirname(path), browser ?? file));
  }
  return { name: 'published-packages', resolveId: (id) => files.get(id) ?? null };
}

/** Bundles the pages as users bundle theirs: for browsers, without configuration. */
export async function bundlePages(): Promise<readonly OutputChunk[]> {
  const blocks = guides().find(({ name }) => name === 'browsers')?.blocks ?? [];
  const examples = new Map(
    GUIDE_PAGES.map((page) => [
      `${PAGES}${page}.ts`,
      blocks.find(({ name }) => name === `${page}.ts`)?.content ?? '',
    ]),
  );
  const pages = ['member', ...GUIDE_PAGES].map((page) => [page, `${PAGES}${page}.ts`]);
  await using build = await rolldown({
    input: Object.fromEntries(pages),
    platform: 'browser',
    transform: { target: 'es2024' },
    plugins: [
      publishedPackages(),
      {
        name: 'guide',
        resolveId: (id) => (examples.has(id) ? id : null),
        load: (id) => examples.get(id),
      },
    ],
  });
  const { output } = await build.generate({ format: 'esm', minify: true });
  return output.filter((file) => file.type === 'chunk');
}

/** Makes a tab lack `Symbol.dispose` and `Symbol.asyncDispose`, as Safari does. They cannot be deleted, so this replaces `Symbol`. */
const WITHOUT_DISPOSE = `{
  const original = Symbol;
  const { dispose, asyncDispose, ...rest } = Object.getOwnPropertyDescriptors(original);
  globalThis.Symbol = Object.defineProperties((name) => original(name), rest);
}`;

/** A headless browser, and a server on loopback for its pages. */
export interface PageHost extends AsyncDisposable {
  /** Opens a page in a new tab. */
  open(name: 'member' | (typeof GUIDE_PAGES)[number]): Promise<Page>;
}

/** Serves pages, and the invite that they join with. */
export async function hostPages(scripts: readonly OutputChunk[], invite: string): Promise<PageHost> {
  const files = new Map(scripts.map(({ fileName, code }) => [`/${fileName}`, code]));
  const server = createServer(({ url = '' }, response) => {
    const script = files.get(url);
    if (script !== undefined) response.setHeader('content-type', 'text/javascript').end(script);
    else if (url === '/invite') response.end(invite);
    else
      response
        .setHeader('content-type', 'text/html')
        .end(`<!doctype html><body></body><script type="module" src="${url}.js"></script>`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  // Containers lack what the sandbox needs, and the pages are our own.
  const browser = await chromium.launch({ executablePath: CHROMIUM ?? '', args: ['--no-sandbox'] });
  const tabs = await browser.newContext();
  return {
    async open(name) {
      const page = await tabs.newPage();
      if (name === 'notes') await page.addInitScript(WITHOUT_DISPOSE);
      await page.goto(`${url}/${name}`);
      return page;
    },
    async [Symbol.asyncDispose]() {
      await browser.close();
      server.close();
      server.closeAllConnections();
    },
  };
}
