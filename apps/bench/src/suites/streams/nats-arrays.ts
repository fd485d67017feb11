import { connect } from '@nats-io/transport-node';
import { Encoder } from 'cbor-x';
import { countArrivals } from './arrivals.ts';
import { partyOf } from './nats.ts';
import { arraysFor, payloads } from './payload.ts';
import type { System } from './system.ts';

const SUBJECT = 'bench.arrays';
/** Number of messages between two flushes, which is the same number of bytes as without arrays. */
const MESSAGES_BETWEEN_FLUSHES = 4;

/** cbor-x writes the keys once for each array, and generates code that decodes them. It does not validate its input. */
const codec = new Encoder();

/** Core NATS for a program that packs an array of datums into each message. */
export const natsArraysSystem: Partial<System> = {
  async producer({ addresses, payload }) {
    const connection = await connect({ servers: [...addresses] });
    const arraysOf = arraysFor(payloads[payload]);
    return {
      ...partyOf(connection),
      async send(count) {
        let messages = 0;
        for (const datums of arraysOf(count)) {
          connection.publish(SUBJECT, codec.encode(datums));
          if (++messages % MESSAGES_BETWEEN_FLUSHES === 0) await connection.flush();
        }
        await connection.flush();
      },
    };
  },

  async consumer({ addresses }) {
    const connection = await connect({ servers: [...addresses] });
    const arrivals = countArrivals();
    connection.subscribe(SUBJECT, {
      callback(error, message) {
        if (error !== null) throw error;
        arrivals.arrived((codec.decode(message.data) as unknown[]).length);
      },
    });
    await connection.flush();
    return {
      ...partyOf(connection),
      receive: (count) => arrivals.next(count),
      total: () => arrivals.total(),
    };
  },
};
