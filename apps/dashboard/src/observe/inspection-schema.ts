import type { PeerId } from 'mosaik';
import type { Inspection } from 'mosaik/inspection';
import type { FunctionId, GroupId, StreamId } from 'mosaik/primitives';
import { isUniqueId } from 'mosaik/primitives';
import * as v from 'valibot';

/** Schemas that validate inspections, as they come from other nodes. */

const id = <Id extends string>() => v.custom<Id>(isUniqueId, '64 hexadecimal digits');
const text = v.pipe(v.string(), v.maxLength(4096));
const amount = v.pipe(v.number(), v.finite(), v.minValue(0));
const list = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.maxLength(256));

const channel = v.object({
  peer: id<PeerId>(),
  state: v.picklist(['connecting', 'live', 'waiting']),
  datums: amount,
  bytes: amount,
  uptimeMs: amount,
  lagDatums: amount,
  lagBytes: amount,
  lastError: v.exactOptional(text),
});

const flow = {
  stream: id<StreamId>(),
  name: text,
  datums: amount,
  bytes: amount,
  isOnline: v.boolean(),
  why: text,
};

const group = v.object({
  group: id<GroupId>(),
  durability: text,
  role: text,
  leader: v.exactOptional(id<PeerId>()),
  term: amount,
  lastIndex: amount,
  committed: amount,
  applied: amount,
  bonds: amount,
  voters: amount,
  learners: amount,
  reason: text,
  why: text,
  remedy: v.exactOptional(text),
  durations: v.exactOptional(list(amount)),
});

const handler = v.object({
  function: id<FunctionId>(),
  name: text,
  running: amount,
  queued: amount,
  ended: amount,
  failed: amount,
  refused: amount,
  callers: v.exactOptional(
    list(v.object({ peer: id<PeerId>(), ended: amount, failed: amount, refused: amount })),
  ),
  durations: v.exactOptional(list(amount)),
});

export const inspectionSchema: v.GenericSchema<unknown, Inspection> = v.object({
  uptimeMs: amount,
  wallMs: v.pipe(v.number(), v.finite()),
  reason: text,
  why: text,
  producers: list(v.object({ ...flow, droppedTooSlow: amount, refused: amount, consumers: list(channel) })),
  consumers: list(v.object({ ...flow, gaps: amount, producers: list(channel) })),
  groups: list(group),
  functions: v.exactOptional(list(handler)),
  waitingCalls: v.exactOptional(list(v.object({ name: text, count: amount, waitMs: amount, why: text }))),
  omitted: v.exactOptional(amount),
});
