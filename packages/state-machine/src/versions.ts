import { copyingCodec, requireSynchronous, runAtOnce, type Sliced } from '@mosaik/primitives';
import { type CommandError, MachineVersionError, MigrationError, VersionNotActiveError } from './errors.ts';
import type { MachineInstance, StateMachine } from './machine.ts';

export function versionOf({ version = 1 }: Pick<StateMachine, 'version'>): number {
  return version;
}

/** Returns the oldest version that a program can apply. */
export function oldestVersionOf(machine: StateMachine): number {
  return machine.upgrade === undefined ? versionOf(machine) : oldestVersionOf(machine.upgrade.from);
}

/** Returns the definition of a version, or undefined if this program does not have it. */
export function definitionOf(machine: StateMachine, version: number): StateMachine | undefined {
  if (versionOf(machine) === version) return machine;
  return machine.upgrade && definitionOf(machine.upgrade.from, version);
}

/**
 * Returns the definition of a version.
 *
 * @throws {MachineVersionError} when this program does not have it.
 */
export function requireDefinition(machine: StateMachine, version: number): StateMachine {
  const definition = definitionOf(machine, version);
  if (definition === undefined)
    throw new MachineVersionError(machine.signature, {
      version,
      oldest: oldestVersionOf(machine),
      newest: versionOf(machine),
    });
  return definition;
}

/**
 * Migrates an instance, in slices if the machine can, and otherwise one version at a time.
 *
 * @throws {MigrationError} when a migration throws.
 */
export function* migrate(instance: MachineInstance, from: number, to: StateMachine): Sliced<MachineInstance> {
  const { upgrade } = to;
  const version = versionOf(to);
  if (version === from || upgrade === undefined) return instance;
  const work = upgrade.migrateInSlices?.(instance);
  const previous = work === undefined ? runAtOnce(migrate(instance, from, upgrade.from)) : instance;
  try {
    return work === undefined ? upgrade.migrate(previous) : yield* work;
  } catch (thrown) {
    throw new MigrationError(to.signature, version, thrown);
  }
}

/** A command or query, translated to the version that the group applies. */
export interface Translated {
  readonly definition: StateMachine;
  readonly input: unknown;
}

/**
 * Translates a command or query of the newest version to an earlier one.
 *
 * @throws {VersionNotActiveError} when the earlier version does not have it.
 * @throws {MachineVersionError} when this program does not have that version.
 */
export function translate(
  machine: StateMachine,
  kind: 'command' | 'query',
  { input, version }: { readonly input: unknown; readonly version: number },
): Translated {
  let definition = machine;
  let translated = input;
  requireDefinition(machine, version);
  while (versionOf(definition) > version && definition.upgrade !== undefined) {
    const { upgrade } = definition;
    translated = kind === 'command' ? upgrade.command(translated) : upgrade.query(translated);
    requireSynchronous(`upgrade.${kind}`, translated);
    if (translated === undefined)
      throw new VersionNotActiveError(machine.signature, { kind, active: version, own: versionOf(machine) });
    definition = upgrade.from;
  }
  return { definition, input: translated };
}

/** An encoded command, or the error that prevented its encoding. */
export type EncodedCommand = Uint8Array | CommandError;

/**
 * Encodes a command for an earlier version.
 *
 * @param bytes The command as encoded by the codec of the newest version.
 * @param maxBytes Maximum size of the result. A command may be larger in an earlier version.
 */
export function encodeFor(
  machine: StateMachine,
  version: number,
  bytes: Uint8Array,
  maxBytes: number = Number.POSITIVE_INFINITY,
): EncodedCommand {
  if (version === versionOf(machine)) return bytes;
  try {
    const input = copyingCodec(machine.codecs.command).decode(bytes);
    const translated = translate(machine, 'command', { input, version });
    const encoded = copyingCodec(translated.definition.codecs.command).encode(translated.input);
    if (encoded.length <= maxBytes) return encoded;
    throw new RangeError(
      `the command has ${encoded.length} bytes in that version, and the limit is ${maxBytes}`,
    );
  } catch (thrown) {
    if (thrown instanceof VersionNotActiveError) return thrown;
    // For example, the schema of the earlier version rejects the command.
    const calls = { kind: 'command', active: version, own: versionOf(machine) } as const;
    return new VersionNotActiveError(machine.signature, calls, { cause: thrown });
  }
}
