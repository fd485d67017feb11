// Configuration of the import rules. The code that applies them is in rules/.

/** Packages in their order. A package may import only from packages before it. */
export const order = [
  '@mosaik/primitives',
  '@mosaik/transport',
  '@mosaik/discovery',
  '@mosaik/tickets',
  '@mosaik/mainline',
  '@mosaik/upnp',
  '@mosaik/streams',
  '@mosaik/raft',
  '@mosaik/sqlite',
  '@mosaik/raft-log',
  '@mosaik/state-machine',
  '@mosaik/groups',
  '@mosaik/store',
  '@mosaik/collections',
  '@mosaik/functions',
  '@mosaik/queues',
  'mosaik',
] as const;

/** The simulator. It may import only these packages, and only tests may import it. */
export const simulator = '@mosaik/testing';
export const simulatorMayImport: readonly string[] = ['@mosaik/primitives', '@mosaik/transport'];

/** The only modules that may read the real clock, set real timers or use real randomness. */
export const worldFiles: readonly string[] = [
  'packages/primitives/src/runtime/system.ts',
  // Replaces the global clock and timers to detect code that uses them.
  'packages/testing/src/guard.ts',
  // Replaces them with functions that throw while a state machine applies a command.
  'packages/state-machine/src/guard/globals.ts',
  // End the process, for which no `Runtime` exists.
  'packages/mosaik/src/signals.ts',
  'packages/mosaik/src/closed-errors.ts',
  // Measure the process, not the node.
  'packages/mosaik/src/prometheus/process-metrics.ts',
  'packages/transport/src/libp2p/heap/buffer-limit.ts',
  // Blocks a worker thread until a test releases it, to simulate a slow disk. It sets no timer.
  'packages/sqlite/src/pause-failpoint.ts',
];

/** Path prefixes of modules that may use Node. All other modules also run in browsers. */
export const nodePlaces: readonly string[] = [
  'packages/transport/src/libp2p/platform/node/',
  'packages/transport/src/libp2p/tls/',
  'packages/transport/src/libp2p/heap/',
  'packages/discovery/src/platform/node/',
  'packages/groups/src/platform/node/',
  'packages/sqlite/src/',
  'packages/raft-log/src/sqlite/',
  'packages/store/src/sqlite',
  'packages/mosaik/src/prometheus',
  'packages/tickets/src/',
  'packages/mainline/src/',
  'packages/upnp/src/',
];

/** Modules that may use `process`, and work without it. */
export const processFiles: readonly string[] = [
  'packages/primitives/src/codec/utf8.ts',
  'packages/primitives/src/codec/record-code.ts',
  'packages/testing/src/guard.ts',
  'packages/testing/src/seeds/environment.ts',
  'packages/state-machine/src/guard/node-modules.ts',
  'packages/groups/src/development.ts',
  'packages/collections/src/replica/join-terms.ts',
  'packages/primitives/src/sha256.ts',
  'packages/mosaik/src/signals.ts',
  'packages/mosaik/src/closed-errors.ts',
  'packages/mosaik/src/prometheus/process-metrics.ts',
];

/** Packages that run only on Node. */
export const nodePackages: readonly string[] = ['@libp2p/tcp', 'multicast-dns'];

/** Development tools, which published files must not contain. */
export const neverBundled: readonly string[] = ['vitest', 'fast-check'];

/** Entries that must not load certain modules, directly or indirectly, because these are large or need a platform. */
export const lightEntries: readonly {
  readonly entry: string;
  readonly without: string;
  readonly instead: string;
}[] = [
  {
    entry: 'packages/transport/src/index.ts',
    without: 'packages/transport/src/libp2p/',
    instead: '@mosaik/transport/libp2p',
  },
  {
    entry: 'packages/raft-log/src/index.ts',
    without: 'packages/raft-log/src/sqlite/',
    instead: '@mosaik/raft-log/sqlite',
  },
  {
    entry: 'packages/store/src/index.ts',
    without: 'packages/store/src/sqlite',
    instead: '@mosaik/store/sqlite',
  },
  {
    entry: 'packages/groups/src/definitions.ts',
    without: 'packages/groups/src/member/',
    instead: '@mosaik/groups',
  },
  ...['definitions', 'extension'].map((name) => ({
    entry: `packages/collections/src/${name}.ts`,
    without: 'packages/collections/src/state/table',
    instead: '@mosaik/collections',
  })),
];

/** Shared test configuration, which the configuration of each package may import from outside the package. */
export const testConfiguration = 'tools/vitest/';
