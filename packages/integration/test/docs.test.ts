import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { inFolder } from './support/folder.ts';
import { type Block, guides } from './support/guide.ts';
import { checkTypes } from './support/packed.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const CLI = join(ROOT, 'apps/cli/src');
/** Packages with protocols and codes that other implementations use. */
const SOURCES = [...folders('packages').filter((name) => !name.endsWith('/testing')), 'apps/cli'];
const VERIFY = '/usr/bin/systemd-analyze';
const WIRE = readFileSync(join(ROOT, 'docs/wire.md'), 'utf8');

function folders(parent: string): string[] {
  return readdirSync(join(ROOT, parent)).map((name) => `${parent}/${name}`);
}

function sourcesIn(folder: string): string[] {
  const path = join(ROOT, folder, 'src');
  if (!existsSync(path)) return [];
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(join(path, file), 'utf8'));
}

function allMatches(pattern: RegExp): RegExpMatchArray[] {
  return SOURCES.flatMap(sourcesIn).flatMap((source) => [...source.matchAll(pattern)]);
}

describe('the wire protocol', () => {
  // The names of shared links are derived from those of other protocols.
  const defined = allMatches(/\bprotocol(?:<[^(]*>)?\(\{(?!\s*name: `)(?<options>[^}]*)/g).map(
    ({ groups }) => {
      const [, name] = /name: '([^']+)'/.exec(groups?.['options'] ?? '') ?? [];
      const [, version = '1'] = /version: (\d+)/.exec(groups?.['options'] ?? '') ?? [];
      return `${name}/${version}`;
    },
  );
  const shared = defined
    .filter((id) => /^(stream|store\/log)\/\d+$/.test(id))
    .map((id) => id.replace(/\d+$/, 'shared/$&'));
  const protocols = [...defined, ...shared];

  it('has protocols', () => {
    expect(protocols).toEqual(
      expect.arrayContaining(['transport/liveness/3', 'stream/5', 'groups/bond/6', 'mosaik/inspection/1']),
    );
    expect(protocols.filter((id) => id.startsWith('undefined'))).toEqual([]);
  });

  it.each(protocols)('include %s', (id) => {
    expect(WIRE).toContain(`\`${id}\``);
  });

  const codes = folders('packages')
    .map((folder) => join(ROOT, folder, 'src/codes.ts'))
    .filter(existsSync)
    .flatMap((file) =>
      [...readFileSync(file, 'utf8').matchAll(/^ {2}\w+: (\d+),$/gm)].map(([, code]) => code),
    );

  it('has codes of six packages', () => {
    expect(new Set(codes.map((code) => Math.floor(Number(code) / 10_000))).size).toBe(6);
  });

  it.each(codes)('explain %s', (code) => {
    expect(WIRE).toMatch(new RegExp(`^\\| ${code} \\|`, 'm'));
  });
});

describe('the error codes', () => {
  const thrown = new Set(
    folders('packages')
      .filter((name) => !name.endsWith('/testing'))
      .flatMap(sourcesIn)
      .flatMap((source) => [...source.matchAll(/'(ERR_[A-Z_]+)'/g)].map(([, code]) => code ?? ''))
      // Codes of Node.
      .filter((code) => code !== 'ERR_OUT_OF_RANGE' && code !== 'ERR_WORKER_INIT_FAILED'),
  );
  const errorsPage = readFileSync(join(ROOT, 'docs/guide/errors.md'), 'utf8');

  it.each([...thrown].sort())('%s is in the list', (code) => {
    expect(errorsPage).toMatch(new RegExp(`^\\| \`${code}\` \\|`, 'm'));
  });

  it('are complete, without unused ones', () => {
    const listed = [...errorsPage.matchAll(/^\| `(ERR_[A-Z_]+)` \|/gm)].map(([, code]) => code ?? '');
    expect(listed.filter((code) => !thrown.has(code))).toEqual([]);
  });
});

describe('the metrics', () => {
  const counted = new Set(
    allMatches(/'(mosaik\.[a-z_]+\.[a-z_.]+)'/g)
      .map(([, name]) => name ?? '')
      .filter((name) => !name.startsWith('mosaik.demo.')),
  );
  const documented = new Set(
    [...read('docs/metrics.md').matchAll(/^\| `(mosaik\.[a-z_.]+)` \|/gm)].map(([, name]) => name ?? ''),
  );

  it('are all documented, without others', () => {
    expect([...documented].sort()).toEqual([...counted].sort());
  });

  it.each(['alerts.yml', 'grafana.json'])('used by %s exist', (file) => {
    const series = new Set(Array.from(documented, (name) => name.replaceAll('.', '_')));
    const used = [...read(`docs/monitoring/${file}`).matchAll(/\bmosaik_[a-z_]+/g)].map(([name]) => name);
    expect(used.length).toBeGreaterThan(5);
    const unknown = used.filter(
      (name) =>
        !series.has(name.replace(/(_seconds|_bytes)?(_total|_count|_bucket)?$/, '')) &&
        !series.has(name.replace(/_total$/, '')),
    );
    expect(unknown).toEqual([]);
  });
});

describe('the manifest for Kubernetes', () => {
  const manifest = read('docs/kubernetes/shop.yaml');
  const [{ content: program = '' } = {}] =
    guides()
      .find(({ name }) => name === 'kubernetes')
      ?.blocks.filter(({ name }) => name === 'shop.ts') ?? [];

  it('sets the variables and opens the ports of the program', () => {
    expect(program.match(/\bSHOP_\w+/g)).toContain('SHOP_SERVICE');
    for (const name of program.match(/\bSHOP_\w+/g) ?? []) expect(manifest).toContain(`name: ${name}`);
    for (const [, port] of program.matchAll(/'0\.0\.0\.0:(\d+)'/g))
      expect(manifest).toContain(`containerPort: ${port}`);
    expect(manifest).toContain(`mountPath: ${/DATA = '(.*?)'/.exec(program)?.[1]}`);
  });

  it('and the one for workers have only fields that Kubernetes knows, with values of their types', async () => {
    const objects = ['shop.yaml', 'workers.yaml'].flatMap((file) =>
      parseAllDocuments(read(`docs/kubernetes/${file}`)).map((document) => document.toJS()),
    );
    expect(objects.map(({ kind }) => kind)).toEqual([
      'Service',
      'PodDisruptionBudget',
      'StatefulSet',
      'Deployment',
    ]);
    const typed = objects.map((object, index) => {
      const module = object.apiVersion === 'v1' ? 'core/v1' : object.apiVersion;
      return `export const object${index}: import('kubernetes-types/${module}').${object.kind} = ${JSON.stringify(object)};`;
    });
    await inFolder(async (folder) => {
      symlinkSync(join(ROOT, 'packages/integration/node_modules'), join(folder, 'node_modules'));
      writeFileSync(join(folder, 'manifests.ts'), typed.join('\n'));
      await checkTypes(folder, 'preserve');
    });
  });
});

describe('links in the docs', () => {
  const inDocs = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).map(
    (file) => `docs/${file}`,
  );
  const inFolders = [...folders('packages'), ...folders('apps')].map((folder) => `${folder}/README.md`);
  const ofTheWhole = readdirSync(ROOT);
  const pages = [...ofTheWhole, ...inDocs, ...inFolders].filter(
    // Generated pages exist only after `npm run docs`, and have anchors in HTML.
    (file) => file.endsWith('.md') && !file.includes('/generated/') && existsSync(join(ROOT, file)),
  );

  it.each(pages)('of %s have a target', (page) => {
    const links = [...read(page).matchAll(/\]\((?!https?:)(?<file>[^)#\s]*)(?:#(?<place>[^)]*))?\)/g)];
    const broken = links.filter(({ groups }) => {
      const { file = '', place } = groups ?? {};
      const target = file === '' ? page : join(page, '..', file);
      if (!existsSync(join(ROOT, target))) return true;
      return place !== undefined && !anchorsOf(read(target)).includes(place);
    });
    expect(broken.map(([link]) => link)).toEqual([]);
  });
});

describe('the guides', () => {
  const blocks: readonly (Block & { readonly guide: string })[] = guides().flatMap(({ name, blocks: all }) =>
    all.map((block) => ({ ...block, guide: name })),
  );
  const units = blocks.filter(({ language, name }) => language === 'ini' && name?.endsWith('.service'));

  it('contain only blocks that a test runs or a person types', () => {
    const known = ['ts', 'sh', 'text', 'ini', 'console'];
    expect(blocks.filter(({ language }) => !known.includes(language))).toEqual([]);
  });

  // Starts a process for each command.
  it('use existing flags', { timeout: 300_000 }, () => {
    const lines = blocks
      .filter(({ language }) => ['sh', 'console', 'ini'].includes(language))
      .flatMap(({ content }) =>
        [...content.matchAll(/\bmosaik (?=[a-z])([^|&>\n]*)/g)].map(([, rest]) => rest ?? ''),
      );
    expect(lines.length).toBeGreaterThan(20);
    const helps = helpOf(lines.map(commandOf));
    for (const line of lines) {
      for (const flag of line.match(/(?<=\s)--[a-z-]+/g) ?? [])
        expect(helps.get(commandOf(line)), `mosaik ${line}`).toContain(flag);
    }
  });

  it('use only variables that the command line knows', () => {
    const known = new Set(
      sourcesIn('apps/cli')
        .join('\n')
        .match(/MOSAIK_[A-Z_]+/g),
    );
    const named = blocks.flatMap(({ content }) => content.match(/MOSAIK_[A-Z_]+/g) ?? []);
    expect(named.filter((name) => !known.has(name))).toEqual([]);
  });

  it('set the variables that the program of the deployment reads', () => {
    const program = blocks.find(({ name }) => name === 'service.ts')?.content ?? '';
    const set = blocks.find(({ name }) => name === 'environment')?.content ?? '';
    const names = [...set.matchAll(/^(\w+)=/gm)].map(([, name]) => name);
    expect(names).toEqual(program.match(/SHOP_\w+/g)?.filter((name, at, all) => all.indexOf(name) === at));
  });

  it('have units', () => {
    expect(units.map(({ name }) => name)).toEqual(['shop.service', 'mosaik-bootstrap.service']);
  });

  it.skipIf(!existsSync(VERIFY)).each(units)(
    'the unit $name is one that systemd takes',
    ({ name = '', content }) => {
      const folder = mkdtempSync(join(tmpdir(), 'mosaik-unit-'));
      try {
        // Starts a program that is not installed here.
        writeFileSync(
          join(folder, name),
          content.replace(/^ExecStart=\S+/m, `ExecStart=${process.execPath}`),
        );
        expect(run(VERIFY, ['verify', '--man=no', join(folder, name)])).toBe('');
      } finally {
        rmSync(folder, { recursive: true, force: true });
      }
    },
  );
});

function read(file: string): string {
  return readFileSync(join(ROOT, file), 'utf8');
}

/** Returns the anchor of a heading, as on web pages. */
function anchorsOf(page: string): string[] {
  return [...page.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^a-z0-9 _-]/g, '')
      .replaceAll(' ', '-'),
  );
}

/** Returns the words of a line that name the command, such as `kv get`. */
function commandOf(line: string): string {
  const words = line.trim().split(/\s+/);
  return words
    .slice(
      0,
      ['kv', 'attest', 'authority', 'map', 'set', 'list', 'queue', 'lock', 'leader'].includes(words[0] ?? '')
        ? 2
        : 1,
    )
    .join(' ');
}

/** Returns the help text of each command. One process prints all of them, as most of its time goes into the start. */
function helpOf(commands: readonly string[]): ReadonlyMap<string, string> {
  const names = [...new Set(commands)];
  const program = `
    import { processIo, run } from ${JSON.stringify(pathToFileURL(join(CLI, 'index.ts')))};
    for (const name of process.argv.slice(1)) {
      await run([...name.split(' '), '--help'], processIo(new AbortController().signal));
      process.stdout.write('\\0');
    }
    process.exit();`;
  const texts = run(process.execPath, ['--input-type=module', '--eval', program, ...names]).split('\0');
  return new Map(names.map((name, index) => [name, texts[index] ?? '']));
}

/** Runs a program to its end. Returns its output. */
function run(command: string, args: readonly string[]): string {
  return execFileSync('/bin/sh', ['-c', 'exec "$0" "$@" 2>&1', command, ...args], { encoding: 'utf8' });
}
