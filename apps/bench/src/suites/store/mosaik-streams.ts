import { type StreamDefinition, stream } from '@mosaik/streams';
import type { Datum } from '../streams/payload.ts';

export const Appended: StreamDefinition<Datum> = stream<Datum>('bench.appended');
export const Aggregated: StreamDefinition<Datum> = stream<Datum>('bench.aggregated');
export const Replayed: StreamDefinition<Datum> = stream<Datum>('bench.replayed');
