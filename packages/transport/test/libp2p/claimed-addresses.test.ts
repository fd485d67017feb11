import { createScope, type PeerId } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { AddressBook } from '../../src/libp2p/dialling/address-book.ts';
import { dialable, isAllowedFromStranger } from '../../src/libp2p/dialling/claimed-addresses.ts';
import { Dialler } from '../../src/libp2p/dialling/dialler.ts';
import { manualRuntime } from '../kit/manual-runtime.ts';

describe('an address that a peer claims', () => {
  it.each([
    '/ip4/10.0.0.1/tcp/4000',
    '/ip4/10.0.0.1/tcp/4000/p2p/12D3KooW',
    '/ip6/2001:db8::1/tcp/4000',
    '/dns4/node.example.org/tcp/4000',
    '/p2p/12D3KooWRelay/p2p-circuit/p2p/12D3KooW',
  ])('is dialled: %s', (address) => {
    expect(dialable([address], false)).toEqual([address]);
  });

  it.each([
    '/ip4/127.0.0.1/tcp/5432',
    '/ip4/127.1.2.3/tcp/5432',
    '/ip4/0.0.0.0/tcp/5432',
    '/ip4/169.254.169.254/tcp/80',
    '/ip6/::1/tcp/5432',
    '/ip6/0:0:0:0:0:0:0:1/tcp/5432',
    '/ip6/::ffff:127.0.0.1/tcp/5432',
    '/ip6/::ffff:7f00:1/tcp/5432',
    '/ip6/fe80::1/tcp/5432',
    '/ip6/fe80::1%eth0/tcp/5432',
    '/ip6/no:address/tcp/5432',
    '/dns4/localhost/tcp/5432',
    '/dns/db.localhost/tcp/5432',
  ])('is dialled only when members run on this machine: %s', (address) => {
    expect(dialable([address], false)).toEqual([]);
    expect(dialable([address], true)).toEqual([address]);
  });

  it.each([
    '/unix/%2Fvar%2Frun%2Fdocker.sock',
    '/ip4/10.0.0.1/udp/53',
    '/ip4/10.0.0.1',
    'http://10.0.0.1',
    '',
  ])('is never dialled: %s', (address) => {
    for (const hasLocalMembers of [false, true]) expect(dialable([address], hasLocalMembers)).toEqual([]);
  });
});

describe('the address book', () => {
  const own = ['/ip4/127.0.0.1/tcp/4000', '/ip4/10.0.0.7/tcp/4000'];
  const peer = 'a'.repeat(64) as PeerId;
  const other = 'b'.repeat(64) as PeerId;

  it('has local addresses of peers once a member has answered on this machine', () => {
    const book = new AddressBook(() => own);
    book.report(peer, ['/ip4/127.0.0.1/tcp/5000']);
    expect(book.of(peer)).toEqual([]);
    book.answered(other, '/ip4/127.0.0.1/tcp/4747');
    expect(book.of(peer)).toEqual(['/ip4/127.0.0.1/tcp/5000']);
  });

  it('forgets a relay that a peer no longer announces', () => {
    const book = new AddressBook(() => own);
    book.answered(peer, '/p2p/12D3KooWRelay/p2p-circuit/p2p/12D3KooW');
    book.report(peer, ['/ip4/192.0.2.7/tcp/5000']);
    expect(book.of(peer)).toEqual(['/ip4/192.0.2.7/tcp/5000']);
  });

  it('has none of them if this node does not listen', () => {
    const book = new AddressBook(() => []);
    book.report(peer, ['/ip4/127.0.0.1/tcp/5000']);
    expect(book.of(peer)).toEqual([]);
  });

  it('does not accept a name for a local address that a peer could not claim itself', () => {
    const book = new AddressBook(() => own);
    expect(book.mayDial(peer, '/ip4/10.0.0.1/tcp/5432')).toBe(true);
    expect(book.mayDial(peer, '/ip4/127.0.0.1/tcp/5432')).toBe(false);
  });
});

it('an address that a peer claims and at which it has never answered is dialled 32 times at once, and then once in 10 s', async () => {
  const runtime = manualRuntime();
  const scope = createScope({ runtime, name: 'test', onError: () => {} });
  const dialler = new Dialler({ scope } as ConstructorParameters<typeof Dialler>[0]);
  const [peer, other] = ['a'.repeat(64), 'b'.repeat(64)] as [PeerId, PeerId];
  const [claimed, proven] = ['/ip4/192.0.2.1/tcp/4000', '/ip4/10.0.0.1/tcp/4000'];
  const dialled = (address: string): number =>
    Array.from({ length: 100 }, () => dialler.mayDial(peer, address)).filter(Boolean).length;
  expect([dialled(claimed), dialled(claimed)]).toEqual([32, 0]);
  expect(dialler.mayDial(other, claimed)).toBe(true);
  dialler.addresses.answered(peer, proven);
  expect(dialled(proven)).toBe(100);
  await runtime.advance(20_000);
  expect(dialled(claimed)).toBe(2);
});

it.each([
  ['/ip4/10.0.0.1/tcp/4747', true],
  ['/ip6/2001:db8::1/tcp/443/p2p/12D3KooW', true],
  ['/ip4/10.0.0.1/tcp/25', false],
  ['/ip4/10.0.0.1/tcp/80', false],
  ['/dns/example.org/tcp/4747', false],
  ['/unix/%2Frun%2Fservice.sock', false],
  ['/p2p/12D3KooWRelay/p2p-circuit/p2p/12D3KooW', false],
])('decides whether the address %s from a stranger may be dialled: %s', (address, expected) => {
  expect(isAllowedFromStranger(address)).toBe(expected);
});
