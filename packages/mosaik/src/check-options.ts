import {
  type AllOptions,
  InvalidArgumentError,
  requireKnownOptions,
  requirePositive,
  requireSwitches,
} from '@mosaik/primitives';
import type { NetworkOptions } from './network.ts';

const NETWORK_OPTIONS: AllOptions<NetworkOptions> = {
  secretKey: true,
  secrets: true,
  authorities: true,
  pass: true,
  requirePasses: true,
  open: true,
  listen: true,
  bootstrap: true,
  find: true,
  tags: true,
  mdns: true,
  stateFile: true,
  preset: true,
  transport: true,
  discovery: true,
  groups: true,
  inspectIf: true,
  joinTimeoutMs: true,
  signal: true,
  handleSignals: true,
};

const ACCESS_OPTIONS = ['secrets', 'authorities', 'pass'];

const GROUPS_OPTIONS: AllOptions<NonNullable<NetworkOptions['groups']>> = {
  tickMs: true,
  heartbeatMs: true,
  electionTimeoutMs: true,
  bonds: true,
};

/**
 * Checks the options that no other part of the node checks.
 *
 * @throws {InvalidArgumentError} when an option does not exist or has another type than documented.
 */
export function requireNetworkOptions(options: NetworkOptions): void {
  requireKnownOptions(options, NETWORK_OPTIONS);
  requireKnownOptions(options.groups ?? {}, GROUPS_OPTIONS, 'groups');
  const { open, mdns, requirePasses, handleSignals } = options;
  requireSwitches({ open, mdns, requirePasses, handleSignals });
  const { listen, bootstrap, find, tags, authorities, joinTimeoutMs, signal } = options;
  for (const [name, value] of Object.entries({ listen, bootstrap, tags, authorities })) {
    if (value !== undefined && !isListOfStrings(value))
      throw new InvalidArgumentError(name, 'must be a list of strings', value);
  }
  if (
    find !== undefined &&
    !(Array.isArray(find) && find.every((finder) => typeof finder?.find === 'function'))
  )
    throw new InvalidArgumentError('find', 'must be a list of finders, such as [mdns()]', find);
  if (joinTimeoutMs !== undefined) requirePositive('joinTimeoutMs', joinTimeoutMs);
  if (signal !== undefined && typeof signal?.addEventListener !== 'function')
    throw new InvalidArgumentError('signal', 'must be an AbortSignal', signal);
}

/** @throws {InvalidArgumentError} when the transport options contain `secrets`, `authorities` or `pass`. Otherwise the node's options would replace them. */
export function requireNoAccessOptions(transport: object): void {
  for (const [name, value] of Object.entries(transport))
    if (ACCESS_OPTIONS.includes(name) && value !== undefined)
      throw new InvalidArgumentError(`transport.${name}`, 'must not be given', 'a value', {
        remedy: `Give ${name} as an option of the node`,
      });
}

function isListOfStrings(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}
