import { expect, it } from 'vitest';
import { natAddressIn } from '../../src/libp2p/platform/node/reachability.ts';

const MACHINE = ['127.0.0.1', '10.0.0.1', '::1', '2001:db8:0:0:1::1', 'fe80::1%eth0'];

it.each([
  ['/ip4/10.0.0.1/tcp/4000', undefined],
  ['/ip6/::ffff:a00:1/tcp/4000', undefined],
  ['/ip6/2001:db8::1:0:0:1/tcp/4000', undefined],
  ['/ip6/fe80::1/tcp/4000', undefined],
  ['/dns4/example.org/tcp/4000', undefined],
  ['undefined', undefined],
  ['/ip4/192.0.2.7/tcp/4000', '192.0.2.7'],
  ['/ip6/::ffff:c000:207/tcp/4000', '192.0.2.7'],
  ['/ip6/2001:db8::2/tcp/4000', '2001:db8::2'],
])('a node that is seen at %s is behind a NAT with the address %s', (seenAt, expected) => {
  expect(natAddressIn(seenAt, MACHINE)).toBe(expected);
});
