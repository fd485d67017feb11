packages:
  - packages/*
  - apps/*
  - tools

# Every third-party version of the workspace, exact, in one place. A package.json says `catalog:`; packing replaces that
# by the version below.
catalog:
  "@biomejs/biome": 2.6.13
  "@fontsource-variable/inter": 6.0.3
  "@hono/node-server": 2.2.1
  "@libp2p/crypto": 5.2.2
  "@libp2p/interface": 3.5.0
  "@libp2p/noise": 17.0.17
  "@libp2p/peer-id": 6.0.20
  "@libp2p/tcp": 11.0.37
  "@libp2p/tls": 3.1.20
  "@libp2p/utils": 7.4.9
  "@libp2p/yamux": 8.0.16
  "@multiformats/multiaddr": 13.0.3
  "@nats-io/jetstream": 3.5.0
  "@nats-io/transport-node": 3.5.0
  "@noble/ciphers": 2.5.0
  "@noble/curves": 2.5.2
  "@noble/hashes": 2.5.1
  # Not newer than the version of the SDK, which ignores programs with a newer API.
  "@opentelemetry/api": 1.10.0
  "@opentelemetry/sdk-node": 0.303.0
  "@opentelemetry/sdk-trace": 3.2.0
  "@redis/client": 6.4.0
  "@scure/base": 2.5.1
  "@standard-schema/spec": 1.1.0
  "@types/d3-force": 3.0.10
  "@types/multicast-dns": 7.2.4
  "@types/node": 26.6.13
  bittorrent-dht: 11.0.12
  bullmq: 6.9.14
  cbor-x: 1.6.12
  cli-table3: 0.6.5
  commander: 15.1.0
  croner: 11.2.3
  d3-force: 3.0.1
  etcd3: 1.1.2
  fake-indexeddb: 6.2.9
  fast-check: 5.0.1
  fossil-delta: 2.0.0
  get-east-asian-width: 1.7.0
  hono: 5.0.11
  ioredis: 6.2.0
  it-length-prefixed: 11.0.1
  jose: 6.3.3
  knip: 6.63.0
  kubernetes-types: 1.30.0
  libp2p: 3.6.2
  multicast-dns: 7.2.5
  oxc-parser: 0.166.0
  playwright-core: 1.66.1
  preact: 11.3.1
  publint: 0.3.25
  rolldown: 1.6.0
  sift: 17.1.4
  sorted-btree: 2.1.0
  turbo: 2.11.20
  typescript: 7.1.2
  uint8arraylist: 3.0.2
  uplot: 1.6.32
  valibot: 1.6.0
  vitest: 5.1.2
  weald: 1.1.3
  yaml: 2.9.1
  zod: 4.7.4

catalogMode: strict

# Nothing builds or downloads at install: no package script runs.
strictDepBuilds: false
ignoreScripts: true

overrides:
  # One version of this optional peer of vitest, so that all packages share one copy of vitest. Tests fail if they import another copy than
  # the one that runs them.
  "@opentelemetry/api": "catalog:"
  # Without the native half of cbor-x, every machine and the browser run the same code.
  "cbor-extract:optional": "-"
