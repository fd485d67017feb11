import { InvalidArgumentError } from '@mosaik/primitives';
import { networkSecret } from '@mosaik/transport';
import { createLibp2pTransport, LOOPBACK } from '@mosaik/transport/libp2p';
import { describe, expect, it } from 'vitest';
import { accessOf, listenAddresses } from '../src/access.ts';
import { formatInvite, mdns, Network, type NetworkOptions } from '../src/index.ts';

const SECRET = 'a1'.repeat(32);
const ADDRESS = '/ip4/10.0.0.11/tcp/4747';
const invite = formatInvite({ name: 'shop', addresses: [ADDRESS], secrets: [networkSecret(SECRET)] });

function listens(nameOrInvite: string, options: NetworkOptions): readonly string[] | undefined {
  const { find: finders = [], ...others } = options;
  const reach = { loopback: LOOPBACK, ...(others as object), finders };
  return listenAddresses(accessOf(nameOrInvite, options), reach, options.open);
}

describe('a network without a secret', () => {
  it('listens only on this machine by default', () => {
    expect(listens('shop', {})).toEqual(['/ip4/127.0.0.1/tcp/0']);
    const local = ['/ip4/127.0.0.1/tcp/1', '/ip6/::1/tcp/1', '/dns/localhost/tcp/1'];
    expect(listens('shop', { listen: local, bootstrap: local })).toBe(local);
  });

  it.each([
    { listen: ['/ip4/0.0.0.0/tcp/0'] },
    { listen: ['/ip6/::/tcp/0'] },
    { bootstrap: [ADDRESS] },
    { bootstrap: ['/dns/localhost.example/tcp/1'] },
    { find: [mdns()] },
  ])('listens elsewhere only if it is declared open: %j', async (options) => {
    expect(() => listens('shop', options)).toThrow(/none for network "shop".*invite.*open: true/);
    await expect(Network.create('shop', options)).rejects.toBeInstanceOf(InvalidArgumentError);
    expect(listens('shop', { ...options, open: true })).toBe(options.listen);
  });
});

it.each(['shop.invite', './shop', '/etc/mosaik/shop', 'C:\\shop'])(
  'the path %s is not accepted as the name of a network',
  (path) => {
    expect(() => accessOf(path, {})).toThrow(`Network.create(readFileSync('${path}', 'utf8'))`);
  },
);

describe('a network with a secret', () => {
  it('listens on the given addresses, by default on every interface', () => {
    expect(listens(invite, {})).toBeUndefined();
    expect(listens('shop', { secrets: [SECRET], bootstrap: [ADDRESS] })).toBeUndefined();
  });

  it('accepts a single secret instead of a list', () => {
    expect(accessOf('shop', { secrets: SECRET }).secrets).toEqual([SECRET]);
    expect(accessOf('shop', { secrets: new Uint8Array(32) }).secrets).toEqual([new Uint8Array(32)]);
  });

  it('cannot be open', () => {
    expect(() => listens(invite, { open: true })).toThrow(InvalidArgumentError);
  });

  it('can be joined with only an invite', async () => {
    const listen = ['/ip4/127.0.0.1/tcp/0'];
    await using first = await Network.create('joined by invite', { listen, secrets: [SECRET] });
    const text = formatInvite({
      name: first.name,
      addresses: first.local.addresses.value,
      secrets: [networkSecret(SECRET)],
    });
    await using second = await Network.create(`${text}\n`, { listen });
    expect([second.name, second.id, second.local.isOpen]).toEqual([first.name, first.id, false]);
    await second.discovery.watch().until(({ size }) => size === 1, { signal: AbortSignal.timeout(20_000) });
  });

  it('accepts an existing transport only if that has the secret as well', async () => {
    const options = { network: 'shop', secretKey: 'own', listen: ['/ip4/127.0.0.1/tcp/0'] };
    await using open = await createLibp2pTransport(options);
    await expect(Network.create(invite, { transport: open })).rejects.toBeInstanceOf(InvalidArgumentError);
    await using outdated = await createLibp2pTransport({ ...options, secrets: ['0f'.repeat(32)] });
    await expect(Network.create(invite, { transport: outdated })).rejects.toThrow('with the secrets');
    await using transport = await createLibp2pTransport({ ...options, secrets: [SECRET] });
    await using node = await Network.create(invite, { transport });
    expect(node.name).toBe('shop');
  });
});

it.each<[string, object]>([
  ['open must be true or false', { open: 'false' }],
  ['mdns must be true or false', { mdns: 'false' }],
  ['mayArbitrate must be true or false', { discovery: { mayArbitrate: 'no' } }],
  ['transport.secrets must not be given', { transport: { secrets: [SECRET] } }],
])('refuses an option that would admit more nodes than intended: %s', async (text, options) => {
  await expect(Network.create('shop', options)).rejects.toThrow(text);
});

it('listens on the given address if the options of the transport have none', async () => {
  const options: object = { secrets: [SECRET], listen: ['127.0.0.1:0'], transport: { listen: undefined } };
  await using node = await Network.create('shop', options);
  expect(node.local.addresses.value).toEqual([expect.stringContaining('/127.0.0.1/')]);
});
