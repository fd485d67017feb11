import { cborEncoder } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { machine } from '../src/define.ts';

const Documents = machine({
  signature: 'test.documents',
  initial: (): { documents: unknown[] } => ({ documents: [] }),
  apply: ({ documents }, document: unknown) => documents.push(document),
});

const nested = (depth: number): unknown => JSON.parse(`${'['.repeat(depth)}${']'.repeat(depth)}`);

it('refuses a command that is nested so deeply that a state with it may have no snapshot', () => {
  const { encode, decode } = Documents.codecs.command;
  expect(decode(encode(nested(256)))).toEqual(nested(256));
  expect(() => encode(nested(257))).toThrow('nested deeper than 256 levels');
});

it('decodes a command of a log that is nested more deeply than a new one may be', () => {
  const stored = cborEncoder({ maxDepth: 512 }).encode(nested(500));
  expect(Documents.codecs.command.decode(stored)).toEqual(nested(500));
});
