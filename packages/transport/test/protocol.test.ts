import { bytesCodec, InvalidArgumentError, networkId, uniqueId } from '@mosaik/primitives';
import { describe, expect, it } from 'vitest';
import { PeerUnreachableError, WrongPeerError } from '../src/errors.ts';
import { dialError, nameAddress } from '../src/libp2p/address.ts';
import { AddressBook } from '../src/libp2p/dialling/address-book.ts';
import { toLibp2pPeerId } from '../src/libp2p/keys.ts';
import { limitsOf } from '../src/libp2p/options.ts';
import { protocol, protocolId } from '../src/protocol.ts';

const codec = bytesCodec;

describe('a protocol', () => {
  it('has the documented defaults', () => {
    expect(protocol({ name: 'a/b-1', codec })).toEqual({
      name: 'a/b-1',
      version: 1,
      codec,
      priority: 'bulk',
      isBackground: false,
      maxFrameBytes: 16 * 1024 * 1024,
      maxRequestBytes: 16 * 1024 * 1024,
      sendBufferBytes: 256 * 1024,
      receiveBufferBytes: 256 * 1024,
    });
  });

  it.each(['', '/a', 'a/', 'a//b', 'A', 'a b', 'ä'])('cannot have the name "%s"', (name) => {
    expect(() => protocol({ name, codec })).toThrow(InvalidArgumentError);
  });

  it.each([
    { version: 0 },
    { version: 1.5 },
    { maxFrameBytes: 2 ** 31 },
    { sendBufferBytes: 0 },
    { receiveBufferBytes: Number.NaN },
  ])('refuses %o', (option) => {
    expect(() => protocol({ name: 'a', codec, ...option })).toThrow(InvalidArgumentError);
  });

  it('is negotiated by network, name and version', () => {
    const network = networkId('one');
    expect(protocolId(network, { name: 'a/b', version: 3 })).toBe(`/mosaik/${network}/a/b/3`);
  });
});

describe('an address', () => {
  const peer = uniqueId<never>('5866666666666666666666666666666666666666666666666666666666666666');

  const other = uniqueId<never>('d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a');

  it('is completed with the peer id if it has none', () => {
    const named = `/ip4/10.0.0.1/tcp/4000/p2p/${toLibp2pPeerId(peer).toString()}`;
    expect(nameAddress('/ip4/10.0.0.1/tcp/4000', peer)).toBe(named);
    expect(nameAddress(named, peer)).toBe(named);
    expect(
      nameAddress(`/ip4/10.0.0.1/tcp/4000/p2p/${toLibp2pPeerId(other).toString()}`, peer),
    ).toBeUndefined();
  });

  it('of a relay is not completed with the id of the peer behind it', () => {
    const relay = `/p2p/${toLibp2pPeerId(other).toString()}`;
    const named = `${relay}/p2p-circuit/p2p/${toLibp2pPeerId(peer).toString()}`;
    expect(nameAddress(`${relay}/p2p-circuit`, peer)).toBe(named);
    expect(nameAddress(named, peer)).toBe(named);
  });

  it('at which another peer answers is distinguished from one without an answer', () => {
    const text = 'x does not match expected remote identity key y';
    const other = Object.assign(new Error(text), { name: 'EncryptionFailedError' });
    expect(dialError('a', ['a'], other)).toBeInstanceOf(WrongPeerError);
    expect(dialError('a', ['a'], new AggregateError([new Error('z'), other], 'all failed'))).toBeInstanceOf(
      WrongPeerError,
    );
    const refused = dialError('a', ['a'], new Error('ECONNREFUSED'));
    expect(refused).toBeInstanceOf(PeerUnreachableError);
    expect(refused.message).toBe('cannot reach a (ECONNREFUSED)');
  });
});

describe('an address book', () => {
  const a = uniqueId<never>('a');

  it('lists addresses that have worked and are still claimed first, then other claimed ones, then former ones', () => {
    const [x, y, z] = [1, 2, 3].map((host) => `/ip4/10.0.0.${host}/tcp/4000`) as [string, string, string];
    const book = new AddressBook(() => []);
    book.answered(a, y);
    book.answered(a, `${x}/p2p/12D3KooW`);
    book.report(a, [z, x]);
    expect(book.of(a)).toEqual([x, z, y]);
    book.report(a, [z]);
    expect(book.of(a)).toEqual([z, `${x}/p2p/12D3KooW`, y]);
    book.report(a, []);
    expect(book.of(a)).toEqual([]);
  });

  it('remembers a limited number of peers, and the last ones', () => {
    const book = new AddressBook(() => []);
    for (let n = 0; n < 1_001; n++) book.answered(uniqueId(`peer ${n}`), '/x');
    expect([
      book.of(uniqueId('peer 0')),
      book.of(uniqueId('peer 1')),
      book.of(uniqueId('peer 1000')),
    ]).toEqual([[], ['/x'], ['/x']]);
  });
});

describe('the limits of a transport', () => {
  const options = { network: 'n', secretKey: 's' };

  it('have the documented defaults', () => {
    expect(limitsOf(options)).toEqual({
      silenceMs: 5_000,
      dialTimeoutMs: 10_000,
      maxConnections: 2_048,
      maxHandshakes: 4_096,
      maxStreamsPerSecond: 1_000,
      maxUnfinishedBytes: 64 * 1024 * 1024,
      streamWindowBytes: 4 * 1024 * 1024,
      minSendWindowBytes: 32 * 1024,
      maxHeartbeatRestMs: 900_000,
    });
  });

  it.each([
    { silenceMs: 99 },
    { dialTimeoutMs: Number.NaN },
    { maxConnections: 0 },
    { minSendWindowBytes: 1024 },
    { streamWindowBytes: 4 * 1024 * 1024 + 1 },
  ])('refuse %o', (option) => {
    expect(() => limitsOf({ ...options, ...option })).toThrow(InvalidArgumentError);
  });
});
