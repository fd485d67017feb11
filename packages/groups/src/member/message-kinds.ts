import { isClose } from '@mosaik/state-machine/applier';
import type { GroupMessage } from '../wire/messages.ts';

/**
 * Whether a member that may only read sends such messages: the acknowledgements and requests of a learner. It sends no commands, votes, log
 * entries or snapshots.
 */
export function isOfReader(message: GroupMessage): boolean {
  switch (message.kind) {
    case 'raft':
      return ['appendResponse', 'heartbeatResponse', 'readRequest'].includes(message.message.type);
    case 'awake':
    case 'rangeAsk':
    case 'entriesAsk':
    case 'manifestAsk':
    case 'chunkAsk':
      return true;
    default:
      return false;
  }
}

/** Whether a message is sent on the bulk link. All other messages overtake bulk messages. Appends use the bulk link to keep their order. */
export function isBulk(message: GroupMessage): boolean {
  switch (message.kind) {
    case 'raft':
      return message.message.type === 'append';
    case 'forward':
      // The end of the bond could otherwise overtake it, and all members would keep the last results of the session.
      return !isClose(message.records);
    case 'entries':
    case 'manifest':
    case 'chunk':
      return true;
    default:
      return false;
  }
}
