import { execFileSync } from 'node:child_process';

/** Runs `setup` in another process. Returns the number of bytes by which `expression` and its result then grow the heap. */
export function heapBytesOf(setup: string, expression: string): number {
  const program = `
    import * as cbor from '${new URL('../../src/codec/index.ts', import.meta.url)}';
    const finish = (slices) => { for (;;) { const { done, value } = slices.next(); if (done) return value; } };
    const used = () => (gc(), gc(), process.memoryUsage().heapUsed);
    ${setup}
    const before = used();
    globalThis.result = ${expression};
    process.stdout.write(String(used() - before));`;
  // Without compilation in the background, the result does not depend on the load of the machine.
  const flags = ['--expose-gc', '--single-threaded', '--input-type=module', '--eval', program];
  return Number(execFileSync(process.execPath, flags, { encoding: 'utf8' }));
}
