import { describe, expect, it } from 'vitest';
import { type IceServer, iceServersOf } from '../../src/libp2p/options.ts';

describe('the option iceServers', () => {
  it('accepts STUN servers, and TURN servers with a password', () => {
    const iceServers = [{ urls: 'stun:a' }, { urls: ['stuns:b', 'turn:b'], username: 'n', credential: 'p' }];
    expect(iceServersOf({ iceServers })).toEqual(iceServers);
  });

  it.each([
    ['a URL of another kind', { urls: 'https://a' }, 'must contain objects like'],
    ['a string instead of an object', 'stun:a', 'must contain objects like'],
    ['url instead of urls', { url: 'stun:a' }, 'must contain objects like'],
    ['a TURN server without a password', { urls: ['stun:a', 'turns:a'], username: 'n' }, 'and credential'],
  ])('rejects %s', (_, server, message) => {
    expect(() => iceServersOf({ iceServers: [server as IceServer] })).toThrow(message);
  });
});
