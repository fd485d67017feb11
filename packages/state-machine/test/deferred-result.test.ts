import { encodeCbor } from '@mosaik/primitives';
import { expect, it, vi } from 'vitest';
import { MachineApplier } from '../src/applier/machine-applier.ts';
import { machine } from '../src/define.ts';
import { commandEntry, open, run } from './support.ts';

const Echo = machine({
  signature: 'test.echo/1',
  initial: () => ({}),
  apply: (_state: object, command: string) => command,
});

function applierOf(definition: typeof Echo) {
  const applier = new MachineApplier({ machine: definition });
  applier.apply([commandEntry(1, [open()]), commandEntry(2, [run(1, 1, ['deferred', 'other'])])]);
  return applier;
}

it('a deferred result is only encoded for a snapshot, which equals that of a member that encodes all results', async () => {
  const bytes = encodeCbor('deferred');
  const deferred = { byteLength: bytes.length, encode: vi.fn(() => bytes), value: () => 'deferred' };
  const applier = applierOf({
    ...Echo,
    deferResult: (result) => (result === 'deferred' ? deferred : undefined),
  });
  expect([1, 2].map((sequence) => applier.outcomeOf(1, sequence))).toMatchObject([
    { result: 'deferred' },
    { result: 'other' },
  ]);
  expect(deferred.encode).not.toHaveBeenCalled();
  const chunks = await Array.fromAsync(applier.snapshot().chunks);
  expect(deferred.encode).toHaveBeenCalled();
  expect(chunks).toEqual(await Array.fromAsync(applierOf(Echo).snapshot().chunks));
});
