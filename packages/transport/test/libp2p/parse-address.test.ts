import { InvalidArgumentError, uniqueId } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { toLibp2pPeerId } from '../../src/libp2p/keys.ts';
import {
  followsInterfaces,
  hasOnlyFreePorts,
  hasOnlyLoopback,
  parseAddress,
  parseListenAddress,
} from '../../src/libp2p/parse-address.ts';

const PEER = toLibp2pPeerId(uniqueId(`58${'66'.repeat(31)}`)).toString();

describe('the address of a node', () => {
  it.each([
    ['10.0.0.1:4747', '/ip4/10.0.0.1/tcp/4747'],
    ['[::1]:4747', '/ip6/::1/tcp/4747'],
    ['[2001:DB8:0:0::1]:4747', '/ip6/2001:db8::1/tcp/4747'],
    ['node.example.org:4747', '/dns/node.example.org/tcp/4747'],
    ['Node-1:04747', '/dns/node-1/tcp/4747'],
    ['my_service:4747', '/dns/my_service/tcp/4747'],
    ['localhost:4747', '/dns/localhost/tcp/4747'],
    ['example.org', '/dns/example.org/tcp/4747'],
    ['localhost', '/dns/localhost/tcp/4747'],
    ['10.0.0.1', '/ip4/10.0.0.1/tcp/4747'],
    ['[::1]', '/ip6/::1/tcp/4747'],
    ['/ip4/10.0.0.1/tcp/4747', '/ip4/10.0.0.1/tcp/4747'],
    ['/ip6/0:0:0:0:0:0:0:1/tcp/4747', '/ip6/::1/tcp/4747'],
    [`/dns4/a.example/tcp/1/p2p/${PEER}`, `/dns4/a.example/tcp/1/p2p/${PEER}`],
    [`/p2p/${PEER}/p2p-circuit/p2p/${PEER}`, `/p2p/${PEER}/p2p-circuit/p2p/${PEER}`],
    ['/dnsaddr/bootstrap.example.org', '/dnsaddr/bootstrap.example.org'],
  ])('can be written as %s', (text, expected) => {
    expect(parseAddress(text)).toBe(expected);
  });

  it.each([
    '',
    ' ',
    '4747',
    ':4747',
    'example',
    'example.org:',
    'example.org:99999',
    'example.org:http',
    'http://example.org:4747',
    'tcp://example.org:4747',
    '10.0.0:4747',
    '10.0.0.256:4747',
    '::1:4747',
    '[10.0.0.1]:4747',
    'a b:4747',
    '-a:4747',
    '/ip4/10.0.0.1',
    '/ip4/10.0.0.256/tcp/4747',
    '/ip4/10.0.0.1/udp/4747',
    '/ip4/10.0.0.1/tcp/4747/http',
    '/ip4/10.0.0.1/tcp/4747/p2p/nobody',
    '/tmp/socket',
    'sim://node',
  ])('cannot be "%s", and the error contains the value and the accepted forms', (text) => {
    expect(() => parseAddress(text)).toThrow(InvalidArgumentError);
    expect(() => parseAddress(text)).toThrow(/^address must be host:port, such as .* or a multiaddr/);
    expect(() => parseAddress(text)).toThrow(`got "${text}"`);
  });

  it.each([
    ['10.0.0.1:0', 'must have the port'],
    ['0.0.0.0:4747', 'must be one address'],
    ['[::]:4747', 'must be one address'],
  ])('cannot be %s, where a node can listen but not be reached', (text, problem) => {
    expect(() => parseAddress(text)).toThrow(problem);
    expect(parseListenAddress(text)).toMatch(/^\/ip[46]\//);
  });
});

it('knows whether a node was configured for this machine only', () => {
  const listen = ['127.0.0.1:4747', '/ip4/127.0.0.1/tcp/0/ws', '[::1]:0', 'localhost:4747'];
  expect(hasOnlyLoopback({ listen })).toBe(true);
  // All interfaces are meant, even if only the loopback interface is up.
  for (const address of ['0.0.0.0:4747', '10.0.0.1:4747'])
    expect(hasOnlyLoopback({ listen: [...listen, address] })).toBe(false);
  for (const options of [{}, { listen: [] }, { listen, announce: ['192.0.2.7:4747'] }])
    expect(hasOnlyLoopback(options)).toBe(false);
});

it('knows whether the system chooses all ports', () => {
  expect(hasOnlyFreePorts({})).toBe(true);
  const free = ['/ip4/127.0.0.1/tcp/0', '0.0.0.0:0', '/ip4/0.0.0.0/tcp/0/ws'];
  expect(hasOnlyFreePorts({ listen: free })).toBe(true);
  for (const address of ['127.0.0.1:4747', '/ip4/0.0.0.0/tcp/4740', '/ip4/0.0.0.0/tcp/4740/ws'])
    expect(hasOnlyFreePorts({ listen: [...free, address] })).toBe(false);
  expect(hasOnlyFreePorts({ listen: free, announce: ['/ip4/10.0.0.11/tcp/4747'] })).toBe(false);
});

it('the addresses of a node follow the network interfaces only if it listens on all of them', () => {
  const fixed = ['127.0.0.1:0', '10.0.0.1', '/ip6/::1/tcp/0/ws'];
  for (const listen of [[], fixed]) expect(followsInterfaces({ listen })).toBe(false);
  for (const all of ['0.0.0.0', '[::]:0', '[0:0::0]:0', '/ip4/0.0.0.0/tcp/80/ws'])
    expect(followsInterfaces({ listen: [...fixed, all] })).toBe(true);
  expect(followsInterfaces({})).toBe(true);
});
