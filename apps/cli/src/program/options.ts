import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseDuration } from '../duration.ts';

export const DAY_MS = 86_400_000;

/** Adds the options of all commands that join a network. Call it after a command's own options, so that the help lists those first. */
export function addNetworkOptions(command: Command): Command {
  const network = command
    .optionsGroup('Network options (command line first, then environment, then mosaik.json):')
    .option(
      '-i, --invite <file>',
      'invite to the network, created by bootstrap [MOSAIK_INVITE] (default: the only *.invite file in this folder); to join without one, set MOSAIK_SECRET to the secret of the network',
    )
    .option(
      '-n, --network <name>',
      'name of the network [MOSAIK_NETWORK] (default: the name in the invite, or mosaik)',
    )
    .option(
      '--pass <file>',
      'the membership pass of this node, in a network with an authority; needs --key [MOSAIK_PASS]',
    )
    .option(
      '--no-require-passes',
      'accept nodes without a pass, while passes are introduced in a running network',
    )
    .option(
      '--revocations <file>',
      'where this node saves which passes are revoked [MOSAIK_REVOCATIONS] (default: beside the pass)',
    )
    .option(
      '--open',
      'allow a network without a secret to reach other machines; anyone who reaches a port can join it',
    )
    .addOption(
      repeatable(
        '-b, --bootstrap <address>',
        'address of a running node, as host:port or multiaddr; repeatable [MOSAIK_BOOTSTRAP]',
      ),
    )
    .addOption(
      repeatable(
        '-l, --listen <address>',
        'address to listen on; repeatable [MOSAIK_LISTEN] (default: all interfaces, any free port)',
      ),
    )
    .addOption(repeatable('-t, --tag <tag>', 'tag of this node, such as its role; repeatable [MOSAIK_TAGS]'))
    .addOption(
      repeatable(
        '-f, --find <finder>',
        'find nodes without their address: mdns (on the local network), mainline (in the BitTorrent DHT) or dns:NAME; repeatable [MOSAIK_FIND]',
      ),
    )
    .option('--mdns', 'short for --find mdns');
  return addOutputOptions(addProcessOptions(network));
}

function addProcessOptions(command: Command): Command {
  return command
    .option(
      '--key <file>',
      'file with the secret key of this node, created by keygen [MOSAIK_SECRET_KEY_FILE] (default: a new key)',
    )
    .option(
      '--secret-key <text>',
      'secret key as text, for demos only: other users of the machine can see it',
    )
    .option('--preset <name>', 'timeout profile: local, lan or wan [MOSAIK_PRESET] (default: lan)')
    .option(
      '--metrics <address>',
      'serve metrics for Prometheus at this address, such as 127.0.0.1:9464 [MOSAIK_METRICS] (default: off)',
    )
    .option('--config <file>', 'file with settings [MOSAIK_CONFIG] (default: mosaik.json, if it exists)')
    .option(
      '--timeout <duration>',
      'maximum time to wait for peers and answers, in seconds or such as 2m [MOSAIK_TIMEOUT] (default: 10s)',
    );
}

/** Adds the options of all commands. */
export function addOutputOptions(command: Command): Command {
  return command
    .optionsGroup('Output options:')
    .option('--json', 'print JSON, one value per line')
    .option('-q, --quiet', 'print only warnings and errors on standard error');
}

/** An option that can be repeated. */
export function repeatable(flags: string, description: string): Option {
  return new Option(flags, description).argParser((value: string, before: string[] | undefined) => [
    ...(before ?? []),
    value,
  ]);
}

/** Parses an integer option. */
export function wholeNumber(min: number, max?: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^-?\d+$/.test(text) && Number.isSafeInteger(value) && value >= min && value <= (max ?? value))
      return value;
    const range = max === undefined ? `of at least ${min}` : `from ${min} to ${max}`;
    throw new InvalidArgumentError(`Expected an integer ${range}.`);
  };
}

/** Parses a number that may be negative. */
export function anyNumber(text: string): number {
  const value = Number(text);
  if (text.trim() !== '' && Number.isFinite(value)) return value;
  throw new InvalidArgumentError('Expected a number.');
}

/** Parses a duration. Returns milliseconds. */
export function duration(minMs: number, maxMs: number): (text: string) => number {
  return (text) => {
    const ms = parseDuration(text);
    if (ms !== undefined && ms >= minMs && ms <= maxMs) return ms;
    throw new InvalidArgumentError(`Expected a duration such as 10s, 5m or 2h, up to ${maxMs / DAY_MS}d.`);
  };
}
