/** A process that calls or handles a function: `worker.ts SYSTEM caller|handler ADDRESS`. It returns each datum to the caller. */
import { setTimeout } from 'node:timers/promises';
import { createFunctions, fn } from '@mosaik/functions';
import { connect } from '@nats-io/transport-node';
import { reportReady } from '../../child.ts';
import { oneByOne, pipelined } from '../../in-flight.ts';
import { startMosaikNode } from '../../mosaik-node.ts';
import { type Datum, datumCodec, type Payload, payloads } from '../streams/payload.ts';

interface Worker {
  readonly address: string;
  /** Makes a call. Missing in a handler. */
  readonly call?: (datum: Datum) => Promise<Datum>;
  /** Makes a call that lasts for a time in ms. Only a caller of mosaik has it. */
  readonly wait?: (durationMs: number) => Promise<void>;
}

const Echo = fn<Datum, Datum>('bench.echo');
const Wait = fn<number, void>('bench.wait');
const WAIT_MS = 20;
const SUBJECT = 'bench.echo';

async function startMosaik(role: string, bootstrap: string): Promise<Worker> {
  const { address, transport, discovery } = await startMosaikNode({ bootstrap });
  const functions = createFunctions({ transport, discovery });
  if (role === 'caller') return { address, call: functions.caller(Echo), wait: functions.caller(Wait) };
  functions.handler(Echo, (datum) => datum);
  functions.handler(Wait, (durationMs) => setTimeout(durationMs));
  return { address };
}

async function startNats(role: string, address: string): Promise<Worker> {
  const connection = await connect({ servers: address });
  if (role === 'caller') {
    const call = async (datum: Datum): Promise<Datum> =>
      datumCodec.decode((await connection.request(SUBJECT, datumCodec.encode(datum))).data);
    return { address, call };
  }
  connection.subscribe(SUBJECT, {
    callback(error, message) {
      if (error !== null) throw error;
      message.respond(datumCodec.encode(datumCodec.decode(message.data)));
    },
  });
  await connection.flush();
  return { address };
}

const [system, role = '', from = ''] = process.argv.slice(2);
const { address, call, wait } = await (system === 'mosaik' ? startMosaik : startNats)(role, from);
const callWith =
  ({ create }: Payload) =>
  (index: number): Promise<unknown> =>
    call?.(create(index)) ?? Promise.reject(new Error('a handler makes no calls'));
const callOnce = callWith(payloads['75B']);
reportReady(address, {
  calls: (count, inFlight) => pipelined(count, inFlight, callOnce),
  largeCalls: (count, inFlight) => pipelined(count, inFlight, callWith(payloads['1MiB'])),
  slowCalls: (count, inFlight) => pipelined(count, inFlight, async () => await wait?.(WAIT_MS)),
  roundTrips: (count) => oneByOne(count, callOnce),
});
