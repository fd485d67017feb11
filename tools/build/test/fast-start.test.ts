import { expect, it } from 'vitest';
import { withoutBuiltinImports } from '../fast-start.ts';

it.each([
  ['import net$1 from "net";', 'const net$1 = process.getBuiltinModule("net");'],
  [
    'import { sign, verify as check } from "node:crypto";',
    'const { sign, verify: check } = process.getBuiltinModule("node:crypto");',
  ],
  [
    'import os, { type } from "node:os";',
    'const os = process.getBuiltinModule("node:os"), { type } = process.getBuiltinModule("node:os");',
  ],
])('the build replaces %s on the same line', (statement, replacement) => {
  expect(withoutBuiltinImports(`first;\n${statement}\nlast;`)).toBe(`first;\n${replacement}\nlast;`);
});

it.each([
  'import { a as b } from "./chunk.js";',
  'import { tag } from "@mosaik/primitives";',
  'import * as fs from "node:fs";',
])('the build leaves %s unchanged', (statement) => expect(withoutBuiltinImports(statement)).toBe(statement));
