import { createPublicKey, verify } from 'node:crypto';
import { getEventListeners } from 'node:events';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { expect, it } from 'vitest';
import { removeUnused, withoutUnusedCode } from '../unused-code.ts';

const TRANSPORT = fileURLToPath(new URL('../../../packages/transport/package.json', import.meta.url));
const KEYS = createRequire(TRANSPORT).resolve('@libp2p/crypto/keys');
const CURVES = createRequire(KEYS).resolve('@noble/curves/ed25519.js');

/** Bundles a program that uses libp2p's keys. */
async function bundle(program: string): Promise<string> {
  await using build = await rolldown({
    input: 'program',
    platform: 'browser',
    plugins: [
      withoutUnusedCode('browser'),
      {
        name: 'program',
        resolveId: (id) => (id === 'program' ? id : null),
        load: (id) => (id === 'program' ? program.replace('KEYS', KEYS) : null),
      },
    ],
  });
  const { output } = await build.generate({ format: 'esm' });
  return output[0].code;
}

it('removes the code for RSA keys and random keys, which fail with the reason, while Ed25519 keys work', async () => {
  const code = await bundle(
    "export { generateKeyPair, generateKeyPairFromSeed, publicKeyFromProtobuf, publicKeyFromRaw } from 'KEYS';",
  );
  const keys = (await import(`data:text/javascript,${encodeURIComponent(code)}`)) as {
    generateKeyPair(type: string): Promise<unknown>;
    generateKeyPairFromSeed(type: string, seed: Uint8Array): Promise<{ publicKey: { raw: Uint8Array } }>;
    publicKeyFromProtobuf(bytes: Uint8Array): unknown;
    publicKeyFromRaw(bytes: Uint8Array): { readonly type: string };
  };
  const emptyRsaKey = Uint8Array.of(0x08, 0, 0x12, 0);
  expect(() => keys.publicKeyFromProtobuf(emptyRsaKey)).toThrow('mosaik supports only Ed25519 keys');
  expect(() => keys.publicKeyFromRaw(new Uint8Array(294))).toThrow('Could not extract public key');
  await expect(keys.generateKeyPair('RSA')).rejects.toThrow('mosaik passes its own Ed25519 key');
  const { publicKey } = await keys.generateKeyPairFromSeed('Ed25519', new Uint8Array(32));
  expect(keys.publicKeyFromRaw(publicKey.raw).type).toBe('Ed25519');
});

it('the curves of a browser tab sign, verify and agree on keys without their unused methods', async () => {
  const code = await bundle(`import { ed25519, x25519 } from ${JSON.stringify(CURVES)};
    const [secret, other] = [1, 2].map((byte) => new Uint8Array(32).fill(byte));
    export const key = ed25519.getPublicKey(secret);
    export const signature = ed25519.sign(Uint8Array.of(7), secret);
    export const verdicts = [7, 8].map((byte) => ed25519.verify(signature, Uint8Array.of(byte), key));
    export const shared = [[secret, other], [other, secret]].map(([a, b]) => x25519.getSharedSecret(a, x25519.getPublicKey(b)));`);
  const { key, signature, verdicts, shared } = (await import(
    `data:text/javascript,${encodeURIComponent(code)}`
  )) as { key: Uint8Array; signature: Uint8Array; verdicts: boolean[]; shared: Uint8Array[] };
  const jwk = { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(key).toString('base64url') };
  expect(verify(null, Uint8Array.of(7), createPublicKey({ key: jwk, format: 'jwk' }), signature)).toBe(true);
  expect(verdicts).toEqual([true, false]);
  expect(shared[0]).toEqual(shared[1]);
});

it('fails when a library no longer contains a function to remove', () => {
  const id = '/node_modules/libp2p/dist/src/random-walk.js';
  const walk = 'export class RandomWalk {\n    async *walk() {\n    }\n}';
  expect(() => removeUnused(walk, id, 'node')).toThrow(
    `${id} has changed: it does not contain walk, startWalk`,
  );
});

it('the replacement of p-event ends with its event, a rejecting one or its signal, and removes its listeners', async () => {
  const code = removeUnused('', '/node_modules/p-event/index.js', 'browser') ?? '';
  const { pEvent } = (await import(`data:text/javascript,${encodeURIComponent(code)}`)) as {
    pEvent(target: EventTarget, name: string, options?: object): Promise<Event>;
  };
  const [target, aborted] = [new EventTarget(), new AbortController()];
  const options = { signal: aborted.signal, rejectionEvents: ['close'] };
  const [drained, closed] = [pEvent(target, 'drain', options), pEvent(target, 'idle', options)];
  for (const name of ['drain', 'close']) target.dispatchEvent(new Event(name));
  const waiting = pEvent(target, 'idle', options);
  aborted.abort('stopped');
  expect(await Promise.allSettled([drained, closed, waiting, pEvent(target, 'idle', options)])).toMatchObject(
    [
      { value: { type: 'drain' } },
      { reason: { type: 'close' } },
      { reason: 'stopped' },
      { reason: 'stopped' },
    ],
  );
  const remaining = ['drain', 'idle', 'close'].flatMap((name) => getEventListeners(target, name));
  expect([...remaining, ...getEventListeners(aborted.signal, 'abort')]).toEqual([]);
});
