import type { PeerId } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { describe, expect, it } from 'vitest';
import { type AddressLookup, NameResolver } from '../../src/libp2p/platform/node/names.ts';
import { manualRuntime, settle } from '../kit/manual-runtime.ts';

const ADDRESS = multiaddr('/dns4/node.example.org/tcp/4001');
const signal = new AbortController().signal;
const member = 'a'.repeat(64) as PeerId;
const attacker = 'b'.repeat(64) as PeerId;

/** A name server whose answers the test triggers. */
function nameServer() {
  const answers: PromiseWithResolvers<Awaited<ReturnType<AddressLookup>>>[] = [];
  const asked: string[] = [];
  const lookUp: AddressLookup = (host) => {
    asked.push(host);
    const answer = Promise.withResolvers<Awaited<ReturnType<AddressLookup>>>();
    answers.push(answer);
    return answer.promise;
  };
  return { answers, asked, lookUp };
}

it('asks a silent name server once for each name, however often the name is dialled', async () => {
  const runtime = manualRuntime();
  const { answers, lookUp } = nameServer();
  const names = new NameResolver(runtime, lookUp);
  for (let dial = 0; dial < 20; dial++) {
    const resolving = names.resolve(ADDRESS, { signal }).catch((error: Error) => error.name);
    await runtime.advance(5_000);
    expect(await resolving).toBe('TimeoutError');
  }
  expect(answers).toHaveLength(1);
});

it('returns one answer to all dials that wait for it, and looks the name up again afterwards', async () => {
  const { answers, lookUp } = nameServer();
  const names = new NameResolver(manualRuntime(), lookUp);
  const dials = [names.resolve(ADDRESS, { signal }), names.resolve(ADDRESS, { signal })];
  answers[0]?.resolve([{ address: '192.0.2.1', family: 4 }]);
  for (const dial of dials) expect((await dial).map(String)).toEqual(['/ip4/192.0.2.1/tcp/4001']);
  await settle();
  void names.resolve(ADDRESS, { signal });
  expect(answers).toHaveLength(2);
});

it('looks up no name for an address without one', async () => {
  const { answers, lookUp } = nameServer();
  const address = multiaddr('/ip4/192.0.2.1/tcp/4001');
  expect(await new NameResolver(manualRuntime(), lookUp).resolve(address, { signal })).toEqual([address]);
  expect(answers).toHaveLength(0);
});

it('knows both loopback addresses of localhost, whatever the operating system answers', async () => {
  const { asked, lookUp } = nameServer();
  const names = new NameResolver(manualRuntime(), lookUp);
  const resolve = async (address: string) =>
    (await names.resolve(multiaddr(address), { signal })).map((found) => `${found}`);
  expect(await resolve('/dns/localhost/tcp/4001')).toEqual(['/ip4/127.0.0.1/tcp/4001', '/ip6/::1/tcp/4001']);
  expect(await resolve('/dns6/localhost/tcp/4001')).toEqual(['/ip6/::1/tcp/4001']);
  expect(asked).toEqual([]);
});

describe('names that only a peer has announced', () => {
  const named = (host: string) => multiaddr(`/dns4/${host}/tcp/4001`);

  it('are looked up one after the other, and never delay a name in the configuration of this node', async () => {
    const runtime = manualRuntime();
    const { answers, asked, lookUp } = nameServer();
    const names = new NameResolver(runtime, lookUp);
    names.trust('/dns4/Bootstrap.example.org/tcp/4747');
    for (let index = 0; index < 50; index++)
      names.resolve(named(`${index}.example.net`), { signal, claimedBy: attacker }).catch(() => {});
    const configured = names.resolve(named('bootstrap.example.org'), { signal, claimedBy: member });
    await settle();
    expect(asked).toEqual(['bootstrap.example.org', '0.example.net']);
    answers[0]?.resolve([{ address: '192.0.2.1', family: 4 }]);
    expect((await configured).map(String)).toEqual(['/ip4/192.0.2.1/tcp/4001']);
    // The dials to the other names have ended in the meantime, so these names are not looked up at all.
    await runtime.advance(20_000);
    answers[1]?.reject(new Error('EAI_AGAIN'));
    await settle();
    expect(asked).toHaveLength(2);
  });

  it('include a configured name after 1,024 newer ones, because a name server can invent any number', async () => {
    const { asked, lookUp } = nameServer();
    const names = new NameResolver(manualRuntime(), lookUp);
    for (let index = 0; index <= 1_024; index++) names.trust(`${named(`${index}.example.org`)}`);
    for (const host of ['slow.example.net', '0.example.org', '1.example.org'])
      void names.resolve(named(host), { signal, claimedBy: attacker });
    await settle();
    expect(asked).toEqual(['1.example.org', 'slow.example.net']);
  });

  it('are not looked up for ten times as long as the last lookup took, if that was slow', async () => {
    const runtime = manualRuntime();
    const { answers, asked, lookUp } = nameServer();
    const names = new NameResolver(runtime, lookUp);
    const lookUpFor = async (claimedBy: PeerId, host: string): Promise<void> => {
      names.resolve(named(host), { signal, claimedBy }).catch(() => {});
      await settle();
    };
    await lookUpFor(attacker, 'slow.example.net');
    await runtime.advance(20_000);
    answers[0]?.reject(new Error('EAI_AGAIN'));
    await settle();
    await lookUpFor(attacker, 'other.example.net');
    await lookUpFor(member, 'node.example.org');
    expect(asked).toEqual(['slow.example.net', 'node.example.org']);
    answers[1]?.resolve([]);
    await runtime.advance(200_000);
    await lookUpFor(attacker, 'other.example.net');
    expect(asked).toHaveLength(3);
  });

  it.each([
    [['192.0.2.1'], ['/dns/service/tcp/4001']],
    [['192.0.2.1', '2001:db8::1'], ['/dns/service/tcp/4001']],
    [
      ['192.0.2.1', '192.0.2.2'],
      ['/ip4/192.0.2.1/tcp/4001', '/ip4/192.0.2.2/tcp/4001'],
    ],
    [
      ['192.0.2.1', '2001:db8::1', '2001:db8::2'],
      ['/ip6/2001:db8::1/tcp/4001', '/ip6/2001:db8::2/tcp/4001'],
    ],
  ])('with the records %j lead to the nodes %j', async (records, nodes) => {
    const lookUp: AddressLookup = async () =>
      records.map((address) => ({ address, family: address.includes(':') ? 6 : 4 }));
    const names = new NameResolver(manualRuntime(), lookUp);
    expect(await names.nodesAt('/dns/service/tcp/4001', signal)).toEqual(nodes);
  });
});
