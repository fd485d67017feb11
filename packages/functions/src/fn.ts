import { listTicketRules } from '@mosaik/discovery';
import {
  deriveId,
  type FunctionId,
  InvalidArgumentError,
  requireKnownOptions,
  requireSwitches,
  uniqueId,
} from '@mosaik/primitives';
import type {
  ErrorData,
  FunctionDefinition,
  FunctionOptions,
  FunctionSchemas,
  FunctionWith,
  StreamSide,
} from './definition.ts';
import { FunctionError } from './errors.ts';
import type { FunctionsOptions } from './functions.ts';
import { FunctionsNode } from './functions-node.ts';
import { messageType } from './message-type.ts';
import { CREATE_FUNCTIONS } from './on-demand.ts';

const SIDES: readonly StreamSide[] = ['none', 'request', 'response', 'both'];

/**
 * Defines a function whose messages are typed and validated by schemas. Both sides validate.
 *
 * @throws {InvalidArgumentError} when the name is empty, an option does not exist or a schema is not a Standard Schema.
 */
export function fn<const Options extends FunctionSchemas = Record<never, never>>(
  name: string,
  options?: Options,
): FunctionWith<Options>;
/** Defines a function with types that are checked at compile time only: `fn<Request, Response>(name)`. */
export function fn<Request, Response, Side extends StreamSide = 'none'>(
  name: string,
  options?: FunctionOptions<Side>,
): FunctionDefinition<Request, Response, Side>;
export function fn(
  name: string,
  options: FunctionSchemas = {},
): FunctionDefinition<unknown, unknown, StreamSide, ErrorData> {
  if (typeof name !== 'string' || name === '')
    throw new InvalidArgumentError('name', 'must be a string that is not empty', name === '' ? '""' : name);
  const { request, response, errors: schemas = {}, stream = 'none', idempotent = false } = options;
  const callersNeed = listTicketRules('callersNeed', options.callersNeed);
  const handlersNeed = listTicketRules('handlersNeed', options.handlersNeed);
  const settings = { request, response, errors: schemas, stream, idempotent, callersNeed, handlersNeed };
  requireKnownOptions(options, settings);
  requireSwitches({ idempotent });
  if (!SIDES.includes(stream))
    throw new InvalidArgumentError('stream', `must be one of ${SIDES.join(', ')}`, stream);
  const errors = Object.entries(schemas).map(([reason, schema]) => [
    reason,
    messageType(`errors.${reason}`, schema),
  ]);
  return Object.freeze({
    [CREATE_FUNCTIONS]: (node: FunctionsOptions) => new FunctionsNode(node),
    id: functionId(name),
    name,
    stream,
    isIdempotent: idempotent,
    callersNeed,
    handlersNeed,
    request: messageType('request', request),
    response: messageType('response', response),
    errors: Object.freeze(Object.fromEntries(errors)),
    error: <Reason extends string>(reason: Reason, data: unknown, message?: string) =>
      new FunctionError(reason, data, message),
    isError: (thrown: unknown, reason?: string): thrown is never =>
      thrown instanceof FunctionError &&
      Object.hasOwn(schemas, thrown.reason) &&
      (reason === undefined || thrown.reason === reason),
  });
}

/** Returns the id of a function. It differs from the id of a stream or group with the same name. */
function functionId(name: string): FunctionId {
  return deriveId(uniqueId(name), 'function');
}
