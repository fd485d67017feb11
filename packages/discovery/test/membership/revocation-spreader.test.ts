import { createScope, createWatch, systemRuntime } from '@mosaik/primitives';
import type { Link, Revocation, Transport } from '@mosaik/transport';
import { expect, it } from 'vitest';
import type { RevocationMessage } from '../../src/membership/messages.ts';
import { RevocationSpreader } from '../../src/membership/revocation-spreader.ts';
import { NETWORK, peerId } from '../support/entries.ts';

const disposable = { [Symbol.dispose]: () => {} };

/** Returns a revocation that counts how often it is read. */
function revocation(onRead: () => void): Revocation {
  const peer = peerId('former');
  return {
    authority: peerId('authority'),
    serial: 1,
    bytes: new Uint8Array(10),
    get peer() {
      onRead();
      return peer;
    },
  } as Revocation;
}

it('a peer that always asks for revocations does not make this node compute their digest each time', async () => {
  let reads = 0;
  const revocations = createWatch([revocation(() => reads++)]);
  let serve: ((link: Link<RevocationMessage>) => Promise<void>) | undefined;
  const transport = {
    runtime: systemRuntime,
    local: { network: NETWORK },
    membership: { isRequired: true, revocations, onEnded: () => disposable },
    accept: (_: unknown, handler: typeof serve) => {
      serve = handler;
      return disposable;
    },
  } as unknown as Transport;
  const scope = createScope({ runtime: systemRuntime, name: 'test', onError: () => {} });
  const options = {
    scope,
    transport,
    intervalMs: 60_000,
    chooseNeighbour: () => undefined,
    peers: () => [],
    publish: () => {},
    onExpelled: () => {},
  };
  new RevocationSpreader(options).start();
  const sent: RevocationMessage[] = [];
  for (let request = 0; request < 10; request++) {
    const received: RevocationMessage[] = [{ kind: 'digest', digest: new Uint8Array(32) }];
    const link = {
      receive: async () => received.shift(),
      send: async (message: RevocationMessage) => void sent.push(message),
      close: async () => {},
    };
    await serve?.(link as unknown as Link<RevocationMessage>);
  }
  expect(sent).toHaveLength(10);
  expect(reads).toBe(1);
  await scope.close();
});
