import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { expect, it } from 'vitest';
import { removeUnused, withoutUnusedCode } from '../unused-code.ts';

const TRANSPORT = fileURLToPath(new URL('../../../packages/transport/package.json', import.meta.url));
const KEYS = createRequire(TRANSPORT).resolve('@libp2p/crypto/keys');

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

it('fails when a library no longer contains a function to remove', () => {
  const id = '/node_modules/libp2p/dist/src/random-walk.js';
  const walk = 'export class RandomWalk {\n    async *walk() {\n    }\n}';
  expect(() => removeUnused(walk, id, 'node')).toThrow(
    `${id} has changed: it does not contain walk, startWalk`,
  );
});
