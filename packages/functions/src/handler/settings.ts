import { listTicketRules, type PeerInfo, type TicketRules } from '@mosaik/discovery';
import { checkedPredicate, requireAtLeast, requireKnownOptions } from '@mosaik/primitives';
import type { FailedCall, HandlerOptions } from './handler.ts';

/** The options of a handler with defaults applied. */
export interface HandlerSettings {
  readonly requireIf: ((caller: PeerInfo) => boolean) | undefined;
  readonly ticketRules: readonly TicketRules[];
  readonly maxConcurrent: number;
  readonly maxConcurrentPerCaller: number;
  readonly maxQueued: number;
  readonly closeTimeoutMs: number;
  readonly onError: ((error: Error, call: FailedCall) => void) | undefined;
}

/** Applies the defaults. @throws {InvalidArgumentError} when an option is out of range or does not exist. */
export function handlerSettings(options: HandlerOptions): HandlerSettings {
  const maxConcurrent = requireAtLeast('maxConcurrent', 1, options.maxConcurrent ?? 1_000);
  const settings = {
    requireIf: checkedPredicate('requireIf', options.requireIf),
    ticketRules: listTicketRules('ticketRules', options.ticketRules),
    maxConcurrent,
    maxConcurrentPerCaller: requireAtLeast(
      'maxConcurrentPerCaller',
      1,
      options.maxConcurrentPerCaller ?? Math.ceil(maxConcurrent * 0.9),
    ),
    maxQueued: requireAtLeast('maxQueued', 0, options.maxQueued ?? 1_000),
    closeTimeoutMs: requireAtLeast('closeTimeoutMs', 0, options.closeTimeoutMs ?? 5_000),
    onError: options.onError,
  };
  requireKnownOptions(options, settings);
  return settings;
}
