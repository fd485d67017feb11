import { performance } from 'node:perf_hooks';
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { countArrivals } from './arrivals.ts';
import { flowOf } from './flow.ts';
import { datumCodec, payloads } from './payload.ts';
import type { System } from './system.ts';

const SUBJECT = 'bench.datums';
const ECHO = 'bench.echo';
/**
 * Number of bytes between two flushes. The client queues published data without a limit, and sends it only when the caller pauses. Between
 * 16 KiB and 4 MiB, the value made less difference than the noise between runs.
 */
const BYTES_BETWEEN_FLUSHES = 256 * 1024;

/** Core NATS without storage. Each process has its own connection, and subscriptions use callbacks. */
export const natsSystem: System = {
  async producer({ addresses, payload }) {
    const connection = await connect({ servers: [...addresses] });
    const { bytes, create } = payloads[payload];
    const atOnce = Math.max(1, Math.floor(BYTES_BETWEEN_FLUSHES / bytes));
    let sequence = 0;
    return {
      ...partyOf(connection),
      async send(count) {
        for (let sent = 1; sent <= count; sent++) {
          connection.publish(SUBJECT, datumCodec.encode(create(sequence++)));
          if (sent % atOnce === 0) await connection.flush();
        }
        await connection.flush();
      },
    };
  },

  async broadcaster({ addresses, payload }) {
    const connection = await connect({ servers: [...addresses] });
    const { bytes, create } = payloads[payload];
    const atOnce = Math.max(1, Math.floor(BYTES_BETWEEN_FLUSHES / bytes));
    let sequence = 0;
    const publishSome = async (): Promise<void> => {
      for (let sent = 0; sent < atOnce; sent++)
        connection.publish(SUBJECT, datumCodec.encode(create(sequence++)));
      await connection.flush();
    };
    // Data for slow consumers is queued in the server, not here.
    return { ...partyOf(connection), ...flowOf(publishSome, () => 0) };
  },

  async consumer({ addresses }) {
    const connection = await connect({ servers: [...addresses] });
    const arrivals = countArrivals();
    const add = async (count: number): Promise<void> => {
      for (let added = 0; added < count; added++)
        connection.subscribe(SUBJECT, {
          callback(error, message) {
            if (error !== null) throw error;
            datumCodec.decode(message.data);
            arrivals.arrived(1);
          },
        });
      await connection.flush();
    };
    await add(1);
    return {
      ...partyOf(connection),
      add,
      receive: (count) => arrivals.next(count),
      total: () => arrivals.total(),
    };
  },

  async requester({ addresses, payload }) {
    const connection = await connect({ servers: [...addresses] });
    const { create } = payloads[payload];
    return {
      ...partyOf(connection),
      async roundTrips(count) {
        const times: number[] = [];
        for (let round = 0; round < count; round++) {
          const startedAt = performance.now();
          const reply = await connection.request(ECHO, datumCodec.encode(create(round)));
          datumCodec.decode(reply.data);
          times.push(performance.now() - startedAt);
        }
        return times;
      },
    };
  },

  async responder({ addresses }) {
    const connection = await connect({ servers: [...addresses] });
    connection.subscribe(ECHO, {
      callback(error, message) {
        if (error !== null) throw error;
        message.respond(datumCodec.encode(datumCodec.decode(message.data)));
      },
    });
    await connection.flush();
    return partyOf(connection);
  },
};

/** Subscriptions are active when the server has answered a flush, so there is no other process to wait for. */
export function partyOf(connection: NatsConnection): { address: string; connected: () => Promise<void> } {
  return { address: connection.getServer(), connected: () => connection.flush() };
}
