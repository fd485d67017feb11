import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { binaryHeader, FrameReader } from '../../src/libp2p/platform/node/websocket/frames.ts';
import { isWebSocket, urlOf } from '../../src/libp2p/websocket/address.ts';

interface Frame {
  readonly first: number;
  readonly payload: Uint8Array;
  readonly mask?: readonly number[];
}

const BINARY = 0x82;
const PING = 0x89;

/** A frame as a client sends it. */
function masked({ first, payload, mask = [1, 2, 3, 4] }: Frame): Uint8Array {
  const [, ...length] = binaryHeader(payload.length);
  const content = payload.map((byte, index) => byte ^ (mask[index % 4] as number));
  return Uint8Array.of(first, (length[0] as number) | 0x80, ...length.slice(1), ...mask, ...content);
}

function read(
  bytes: Uint8Array,
  chunkBytes = bytes.length,
): { data: Buffer; pings: Uint8Array[]; closes: number } {
  const parts: Uint8Array[] = [];
  const seen = { pings: [] as Uint8Array[], closes: 0 };
  const reader = new FrameReader({
    data: (part) => void parts.push(part),
    ping: (content) => void seen.pings.push(content),
    close: () => void seen.closes++,
  });
  for (let at = 0; at < bytes.length; at += chunkBytes) reader.read(bytes.slice(at, at + chunkBytes));
  return { ...seen, data: Buffer.concat(parts) };
}

describe('frames of a WebSocket client', () => {
  it('contain the same data however the network splits them', async () => {
    const frames = fc.array(
      fc.record({
        first: fc.constantFrom(BINARY, 0x02, 0x80),
        payload: fc
          .constantFrom(0, 1, 125, 126, 65_535, 65_536)
          .map((length) => new Uint8Array(length).fill(length + 1)),
        mask: fc.tuple(fc.nat(255), fc.nat(255), fc.nat(255), fc.nat(255)),
      }),
      { maxLength: 4 },
    );
    await fc.assert(
      fc.property(frames, fc.integer({ min: 1, max: 70_000 }), (sent, chunkBytes) => {
        const bytes = Buffer.concat(sent.map(masked));
        const { data } = read(bytes, Math.max(chunkBytes, Math.ceil(bytes.length / 1_000)));
        expect(data.equals(Buffer.concat(sent.map(({ payload }) => payload)))).toBe(true);
      }),
      { numRuns: 30 },
    );
  });

  it('are answered if they are pings, also between the parts of a message', () => {
    const ping = masked({ first: PING, payload: Uint8Array.of(7, 8) });
    const part = masked({ first: 0x02, payload: Uint8Array.of(1) });
    const { data, pings } = read(
      Buffer.concat([part, ping, masked({ first: 0x80, payload: Uint8Array.of(2) })]),
      1,
    );
    expect([[...data], pings]).toEqual([[1, 2], [Uint8Array.of(7, 8)]]);
  });

  it('get one answer if many pings arrive together', () => {
    const pings = [1, 2, 3].map((number) => masked({ first: PING, payload: Uint8Array.of(number) }));
    expect(read(Buffer.concat(pings)).pings).toEqual([Uint8Array.of(3)]);
  });

  it('are ignored after the one that closes the WebSocket, but not before it', () => {
    const frames = [BINARY, BINARY, 0x88, BINARY].map((first, n) =>
      masked({ first, payload: Uint8Array.of(n) }),
    );
    for (const chunkBytes of [1, 100]) {
      const { data, closes } = read(Buffer.concat(frames), chunkBytes);
      expect([[...data], closes]).toEqual([[0, 1], 1]);
    }
  });

  it.each([
    ['has no mask', binaryHeader(1)],
    ['contains text', masked({ first: 0x81, payload: Uint8Array.of(1) })],
    ['uses an extension', masked({ first: 0xc2, payload: Uint8Array.of(1) })],
    ['is a long ping', masked({ first: PING, payload: new Uint8Array(126) })],
    ['is a ping in parts', masked({ first: 0x09, payload: Uint8Array.of(1) })],
  ])('are refused if one %s', (_, bytes) => {
    expect(() => read(Buffer.concat([bytes, Buffer.alloc(20)]))).toThrow();
  });

  it.each([BINARY, PING])('are refused after 100 frames of type %i without data', (first) => {
    const frames = Array.from({ length: 100 }, () => masked({ first, payload: new Uint8Array() }));
    const data = masked({ first: BINARY, payload: new Uint8Array(1_600) });
    const byte = masked({ first: BINARY, payload: Uint8Array.of(1) });
    read(Buffer.concat([...frames, data, ...frames]));
    expect(() => read(Buffer.concat([...frames, byte, ...frames.slice(1)]))).toThrow(
      'the client sends no data',
    );
    expect(() => read(Buffer.concat([...frames, ...frames.slice(0, 1)]))).toThrow('the client sends no data');
  });
});

it('converts addresses of WebSockets to URLs', () => {
  expect(urlOf('/ip4/10.0.0.1/tcp/80/ws')).toBe('ws://10.0.0.1:80');
  expect(urlOf('/ip6/2001:db8::1/tcp/4748/wss/p2p/12D3')).toBe('wss://[2001:db8::1]:4748');
  expect(urlOf('/dns4/example.org/tcp/443/tls/ws')).toBe('wss://example.org:443');
  expect(isWebSocket('/ip4/10.0.0.1/tcp/80')).toBe(false);
  expect(isWebSocket('/ip4/10.0.0.1/tcp/80/ws/p2p/12D3/p2p-circuit')).toBe(false);
});
