import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'vitest';
import { inFolder } from './support/folder.ts';
import { guides, programs } from './support/guide.ts';
import { checkTypes } from './support/packed.ts';
import { examples } from './support/readme.ts';

it('the examples of all READMEs and guides pass a strict type check', { timeout: 120_000 }, async () => {
  const files = [
    ...examples().map((example) => [`readme-${example.package}.ts`, example.code] as const),
    ...programs().map((program) => [`guide-${program.package}.ts`, program.code] as const),
    // These files import each other by their names.
    ...guides()
      .flatMap(({ blocks }) => blocks)
      .flatMap(({ language, name, content }) =>
        language === 'ts' && name?.endsWith('.ts') ? [[name, content] as const] : [],
      ),
    ['package.json', '{ "type": "module" }'] as const,
  ];
  await inFolder(async (folder) => {
    // The inner folder has all packages of mosaik, and the outer one the libraries that examples use.
    const project = join(folder, 'project');
    mkdirSync(join(project, 'node_modules'), { recursive: true });
    symlinkSync(join(import.meta.dirname, '../..'), join(project, 'node_modules/@mosaik'));
    symlinkSync(join(import.meta.dirname, '../node_modules'), join(folder, 'node_modules'));
    for (const [name, content] of files) writeFileSync(join(project, name), content, { flag: 'wx' });
    await checkTypes(project, 'nodenext');
  });
});
