import { Socket } from 'node:net';
import type { Connection as Libp2pConnection } from '@libp2p/interface';
import { createScope } from '@mosaik/primitives';
import { multiaddr } from '@multiformats/multiaddr';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createTraffic, reportSent } from '../../src/libp2p/channels/traffic.ts';
import { watchLiveness } from '../../src/libp2p/connections/liveness.ts';
import { livenessProtocol } from '../../src/libp2p/connections/liveness-protocol.ts';
import { tcpKeepaliveOf } from '../../src/libp2p/connections/tcp-keepalive.ts';
import { linkPair } from '../kit/links.ts';

const SILENCE_MS = 5_000;
const PORT = 40_000;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

function connectionWith(socket: object, direction = 'inbound'): Libp2pConnection {
  return { direction, maConn: { socket } } as unknown as Libp2pConnection;
}

/** Starts both ends of an idle connection. The hub has the given number of connections, and its peer has one. */
function connect({
  connections = 1_000,
  hubDirection = 'inbound',
  seenPort = PORT,
  restMsMax = 900_000,
} = {}) {
  const { a, b, runtime } = linkPair(livenessProtocol, livenessProtocol);
  const scope = createScope({ runtime, name: 'liveness', onError: (error) => Promise.reject(error) });
  onTestFinished(() => runtime.run(scope.close()));
  const path = { isCut: false, latencyMs: 1 };
  const watch = (link: typeof a, direction: string, count: number) => {
    const end = { traffic: createTraffic(), sentBeats: 0, isSilent: false, kernelLimitMs: 0, rttMs: 0 };
    const socket = {
      localPort: PORT,
      setKeepAlive(_: boolean, delayMs: number, intervalMs: number, probes: number) {
        end.kernelLimitMs = delayMs + probes * intervalMs;
      },
    };
    const send = link.trySend.bind(link);
    link.trySend = (beat) => {
      end.sentBeats++;
      scope.after(path.latencyMs, () => void (path.isCut || send(beat)));
      return true;
    };
    const keepalive = tcpKeepaliveOf(
      connectionWith(socket, direction),
      link === a ? restMsMax : HOUR_MS,
      () => count,
    );
    const diallerAddress = direction === 'inbound' ? multiaddr(`/ip4/192.0.2.1/tcp/${seenPort}`) : undefined;
    const silent = (): void => {
      end.isSilent = true;
    };
    const rtt = (rttMs: number): void => {
      end.rttMs = rttMs;
    };
    watchLiveness(
      { scope, link, silenceMs: SILENCE_MS, traffic: end.traffic, keepalive, diallerAddress },
      { rtt, seen: () => {}, ended: () => {}, silent },
    );
    return end;
  };
  const hub = watch(a, hubDirection, connections);
  return { runtime, path, hub, peer: watch(b, hubDirection === 'inbound' ? 'outbound' : 'inbound', 1) };
}

describe.each(['inbound', 'outbound'])('a node with idle %s connections', (hubDirection) => {
  it.each([10, 100, 1_000, 2_048])(
    'receives fewer than 5 beats a second on %d of them',
    async (connections) => {
      const { runtime, hub, peer } = connect({ connections, hubDirection });
      await runtime.advance(MINUTE_MS);
      peer.sentBeats = 0;
      await runtime.advance(2 * HOUR_MS);
      expect(peer.sentBeats).toBeGreaterThan(0);
      expect((connections * peer.sentBeats) / 7_200).toBeLessThan(5);
      expect([hub.isSilent, peer.isSilent]).toEqual([false, false]);
    },
  );

  it.each([
    ['through a proxy', { seenPort: PORT + 1 }],
    ['if one end allows no rest', { restMsMax: 0 }],
    ['if it has few of them', { connections: 64 }],
  ])('exchanges a beat every 15 s %s', async (_, options) => {
    const { runtime, hub, peer } = connect({ ...options, hubDirection });
    await runtime.advance(10 * MINUTE_MS);
    expect(peer.sentBeats).toBeGreaterThanOrEqual(40);
    expect([hub.kernelLimitMs, peer.kernelLimitMs]).toEqual([0, 0]);
  });
});

describe('a connection whose beats rest', () => {
  it('is watched by the kernels of both ends, with a limit of a minute', async () => {
    const { runtime, hub, peer } = connect();
    await runtime.advance(MINUTE_MS);
    expect([hub.kernelLimitMs, peer.kernelLimitMs]).toEqual([MINUTE_MS, MINUTE_MS]);
  });

  type Traffic = ReturnType<typeof createTraffic>;
  const uses: readonly [string, number, (traffic: Traffic) => void][] = [
    ['a link becomes active', 1.3 * SILENCE_MS, (traffic) => traffic.onActive()],
    ['an idle link sends data', 1.3 * SILENCE_MS, (traffic) => traffic.onData()],
    ['a background link sends a frame', 1.3 * MINUTE_MS, reportSent],
    ['its rest ends', 10 * MINUTE_MS, () => {}],
  ];

  it.each(uses)('is reported as silent after a cut when %s', async (_, limitMs, use) => {
    const { runtime, path, hub } = connect();
    await runtime.advance(2 * MINUTE_MS);
    path.isCut = true;
    use(hub.traffic);
    await runtime.advance(limitMs);
    expect(hub.isSilent).toBe(true);
  });

  it('does not keep the long round trips of a starting process', async () => {
    const { runtime, path, hub, peer } = connect();
    path.latencyMs = 100;
    await runtime.advance(3_000);
    path.latencyMs = 1;
    await runtime.advance(MINUTE_MS);
    expect([hub.rttMs, peer.rttMs]).toEqual([2, 2]);
  });

  it('stays open if only one end needs it', async () => {
    const { runtime, hub, peer } = connect();
    await runtime.advance(2 * MINUTE_MS);
    peer.traffic.linksActive = 1;
    peer.traffic.onActive();
    await runtime.advance(10 * MINUTE_MS);
    expect([hub.isSilent, peer.isSilent]).toEqual([false, false]);
  });
});

it('TCP keepalive is used only with a socket that can set the interval of its probes', () => {
  const older = { setKeepAlive: (_isEnabled: boolean, _delayMs: number) => {} };
  expect(tcpKeepaliveOf(connectionWith(older), 1, () => 1)).toBeUndefined();
  expect(tcpKeepaliveOf(connectionWith(new Socket()), 1, () => 1)).toBeDefined();
});
