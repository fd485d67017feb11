import { Network } from 'mosaik';
import { expect, it } from 'vitest';

it('a program may erase its keys as soon as it has called Network.create', async () => {
  const [secretKey, secrets] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
  const listen = ['127.0.0.1:0'];
  await using first = await Network.create('erased', { secrets, listen });
  const { addresses } = first.local;
  const creating = Network.create('erased', {
    secretKey,
    secrets,
    listen,
    bootstrap: addresses.value,
    joinTimeoutMs: 10_000,
  });
  secretKey.fill(0);
  secrets.fill(0);
  await using second = await creating;
  await using zeros = await Network.create('erased', { secretKey, listen });
  expect(second.local.peerId).not.toBe(zeros.local.peerId);
});
