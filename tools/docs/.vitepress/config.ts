import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig, type MarkdownOptions, type MarkdownRenderer, type Plugin } from 'vitepress';

// The site shows the Markdown files at their place in the repository, so that the same links work in both.

const here = dirname(dirname(fileURLToPath(import.meta.url)));
const root = dirname(dirname(here));

interface Page {
  readonly text: string;
  readonly link: string;
}

function page(file: string, text = titleOf(file)): Page {
  return { text, link: `/${file.replace(/README\.md$/, '').replace(/\.md$/, '')}` };
}

function titleOf(file: string): string {
  const title = /^# (?:\d+\. )?(.*)$/m.exec(readFileSync(join(root, file), 'utf8'))?.[1] ?? file;
  return title.replaceAll('`', '');
}

/** Returns all pages in a folder, except for its README and those that are listed elsewhere. */
function pagesIn(folder: string, elsewhere: readonly string[] = []): Page[] {
  return readdirSync(join(root, folder))
    .filter((name) => name.endsWith('.md') && name !== 'README.md' && !elsewhere.includes(name))
    .sort()
    .map((name) => page(posix.join(folder, name)));
}

function readmesIn(folder: string): Page[] {
  return readdirSync(join(root, folder))
    .map((name) => posix.join(folder, name, 'README.md'))
    .filter((file) => existsSync(join(root, file)))
    .map((file) => page(file));
}

const sidebar = [
  { text: 'Start', items: [page('README.md', 'Overview'), page('docs/guide/getting-started.md')] },
  {
    text: 'Guides',
    items: pagesIn('docs/guide', ['getting-started.md', 'concepts.md', 'errors.md']),
  },
  {
    text: 'Reference',
    items: [
      page('docs/reference/generated/options.md'),
      page('docs/guide/errors.md'),
      { text: 'API', link: '/docs/reference/generated/api/' },
      page('apps/cli/README.md', 'Command line'),
      page('docs/metrics.md'),
      page('docs/wire.md'),
      page('docs/glossary.md'),
      { text: 'Packages', collapsed: true, items: readmesIn('packages') },
    ],
  },
  {
    text: 'Explanation',
    items: [
      page('docs/guide/concepts.md'),
      page('SECURITY.md'),
      page('docs/architecture.md'),
      page('docs/performance.md'),
      page('docs/scaling.md'),
      { text: 'Internals', collapsed: true, items: pagesIn('docs/internals') },
      { text: 'Decisions', link: '/docs/decisions/', collapsed: true, items: pagesIn('docs/decisions') },
    ],
  },
  { text: 'Contributing', items: [page('CONTRIBUTING.md'), page('CHANGELOG.md')] },
];

/** Converts links to source files and folders to plain text, as they only work in the repository. */
const withoutSourceLinks: NonNullable<MarkdownOptions['config']> = (markdown) => {
  markdown.core.ruler.push('source-links', ({ tokens, env }) => {
    for (const { children } of tokens) unlinkSources(children ?? [], env.relativePath);
  });
};

function unlinkSources(tokens: ReturnType<MarkdownRenderer['parse']>, page: string): void {
  let inSourceLink = false;
  for (const token of tokens) {
    if (token.type === 'link_open') inSourceLink = isSource(token.attrGet('href') ?? '', page);
    if (inSourceLink && token.type.startsWith('link_')) {
      token.tag = 'span';
      token.attrs = [];
    }
  }
}

function isSource(href: string, from: string): boolean {
  if (/^([a-z]+:|#|\/)/.test(href)) return false;
  const target = posix.join(posix.dirname(from), href.replace(/#.*$/, ''));
  if (target.endsWith('.md')) return false;
  return existsSync(join(root, target)) && !existsSync(join(root, target, 'README.md'));
}

/** Resolves Vue from this folder, as the pages are outside of it and cannot find its dependencies. */
const vueFromHere: Plugin = {
  name: 'vue-from-here',
  enforce: 'pre',
  resolveId(source, importer) {
    const isOutside = importer !== undefined && !importer.startsWith(here);
    return /^vue(\/|$)/.test(source) && isOutside ? this.resolve(source, join(here, 'package.json')) : null;
  },
};

export default defineConfig({
  title: 'mosaik',
  description: 'Processes that organise themselves into a distributed system that does not lose data',
  srcDir: root,
  srcExclude: ['.toolchain/**', 'tools/**', '**/dist/**', '**/src/**', '**/test/**'],
  outDir: join(root, 'dist', 'docs'),
  cacheDir: join(here, 'node_modules', '.vitepress'),
  rewrites: (id) => id.replace(/README\.md$/, 'index.md'),
  cleanUrls: true,
  markdown: { config: withoutSourceLinks },
  vite: { plugins: [vueFromHere], build: { chunkSizeWarningLimit: 4_000 } },
  themeConfig: {
    search: { provider: 'local' },
    outline: [2, 3],
    nav: [
      { text: 'Getting started', link: '/docs/guide/getting-started' },
      { text: 'API', link: '/docs/reference/generated/api/' },
    ],
    sidebar,
  },
});
