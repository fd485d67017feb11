import type { PeerInfo } from '@mosaik/discovery';
import { createScope, TimeSlices } from '@mosaik/primitives';
import type { Link } from '@mosaik/transport';
import { expect, it } from 'vitest';
import { Shares } from '../../src/producer/shares/shares.ts';
import { createLoopback } from '../../src/shared-link/loopback.ts';
import type { Epoch } from '../../src/wire/messages.ts';
import { streamProtocol } from '../../src/wire/protocol.ts';
import { inWorld } from '../support/cluster.ts';

it('a consumer that returns as soon as its share has ended begins another share', () =>
  inWorld({}, async (world) => {
    const { runtime, local } = world.host('producer').transport();
    const { peerId: peer, network } = local;
    const fail = (error: Error): void => {
      throw error;
    };
    const scope = createScope({ runtime, name: 'producer', onError: fail });
    const loopback = () => createLoopback({ peer, network, runtime, protocol: streamProtocol });
    /** The links over which the producer sends data to its shares. */
    const sources: Link<Uint8Array>[] = [];
    const shares = new Shares({
      name: 'items',
      scope,
      epoch: '0'.repeat(16) as Epoch,
      slices: new TimeSlices(runtime),
      subscribe: () => {
        const { inbound, outbound } = loopback();
        sources.push(inbound);
        return { source: outbound, first: 0, sentMessages: () => inbound.stats.sentMessages };
      },
      onChange: () => {},
    });
    const join = (): Link<Uint8Array> => {
      const { inbound } = loopback();
      shares.join({ link: inbound, info: { peer } as PeerInfo, selector: undefined, share: 'workers' });
      return inbound;
    };
    const first = join();
    await world.sleep(1);
    void sources[0]?.close(10413, 'too slow');
    await first.ended;
    join();
    expect(sources).toHaveLength(2);
    await scope.close();
  }));
