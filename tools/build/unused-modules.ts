export interface UnusedCode {
  /** Path of the module in `node_modules`. */
  readonly module: string;
  /** Names of functions and methods. All exported functions if undefined. */
  readonly names?: readonly string[];
  /** Whether the rest of the module is removed, too. */
  readonly isWholeModule?: boolean;
  /** The code that replaces the whole module. The build fails if libp2p imports anything else from it. */
  readonly replacement?: string;
  /** Code to remove that has no name. */
  readonly pattern?: RegExp;
  /** Whether processes call them. */
  readonly onlyInBrowsers?: boolean;
  /** Whether libp2p calls them. They then return an empty object, instead of throwing the reason. */
  readonly isCalled?: boolean;
  /** Why mosaik does not need them. */
  readonly reason: string;
}

const NO_ROUTERS = 'mosaik finds peers in its own catalog';
const NO_DATASTORE = 'only the peer store of libp2p uses its datastore, and mosaik replaces that';
const NO_METRICS = 'mosaik passes no metrics to libp2p';
const NO_AUTONAT = 'mosaik has its own check whether a node is reachable';

/** Types of Protocol Buffers that the messages of keys and of Noise do not contain. */
const UNUSED_NUMBERS = [
  ...['sint32', 'fixed32', 'sfixed32', 'float', 'double'],
  ...['int64', 'uint64', 'sint64', 'fixed64', 'sfixed64'].flatMap((type) => [
    type,
    `${type}Number`,
    `${type}String`,
  ]),
];
const NO_NUMBERS = 'a browser tab only encodes keys and the handshake of Noise as Protocol Buffers';

/**
 * Functions of libraries that mosaik does not need, although bundlers cannot prove it. With the modules that only they use, they are a tenth of
 * the code that a browser tab would load.
 */
export const UNUSED: readonly UnusedCode[] = [
  {
    module: '@libp2p/peer-store/dist/src/index.js',
    isWholeModule: true,
    isCalled: true,
    reason: 'mosaik replaces the methods of the peer store',
  },
  {
    module: 'datastore-core/dist/src/memory.js',
    replacement: 'export class MemoryDatastore {}',
    onlyInBrowsers: true,
    reason: NO_DATASTORE,
  },
  {
    module: 'datastore-core/dist/src/memory.js',
    names: ['put', 'get', 'has', 'delete', '_all', '_allKeys'],
    reason: NO_DATASTORE,
  },
  {
    module: 'datastore-core/dist/src/base.js',
    names: ['putMany', 'getMany', 'deleteMany', 'batch', 'query', 'queryKeys'],
    reason: NO_DATASTORE,
  },
  {
    module: '@libp2p/logger/dist/src/index.js',
    isWholeModule: true,
    onlyInBrowsers: true,
    reason: 'mosaik passes its own logger',
  },
  {
    module: 'ms/dist/index.js',
    names: ['parse', 'fmtLong'],
    onlyInBrowsers: true,
    reason: 'logs only format short durations',
  },
  {
    module: '@libp2p/utils/dist/src/filters/scalable-cuckoo-filter.js',
    names: ['createScalableCuckooFilter'],
    isCalled: true,
    reason: NO_AUTONAT,
  },
  {
    module: 'libp2p/dist/src/address-manager/index.js',
    replacement: `import { multiaddr } from '@multiformats/multiaddr';
      export class AddressManager {
        constructor(_, { listen }) { this.getListenAddrs = () => listen.map((address) => multiaddr(address)); }
      }`,
    onlyInBrowsers: true,
    reason: 'a browser tab has no addresses',
  },
  {
    module: 'libp2p/dist/src/address-manager/index.js',
    names: ['addObservedAddr', 'confirmObservedAddr', 'removeObservedAddr', 'maybeUpgradeToIPMapping'],
    reason: NO_AUTONAT,
  },
  {
    module: 'libp2p/dist/src/address-manager/observed-addresses.js',
    names: ['has', 'add', 'remove', 'confirm'],
    reason: NO_AUTONAT,
  },
  {
    module: 'libp2p/dist/src/address-manager/transport-addresses.js',
    names: ['has', 'remove', 'confirm', 'unconfirm'],
    reason: NO_AUTONAT,
  },
  {
    module: 'libp2p/dist/src/address-manager/dns-mappings.js',
    names: ['add', 'remove', 'confirm', 'unconfirm'],
    reason: NO_AUTONAT,
  },
  {
    module: 'uint8arraylist/dist/src/index.js',
    names: [
      ...['indexOf', 'equals', 'fromUint8Arrays'],
      ...['Int8', 'Int16', 'Int32', 'BigInt64', 'BigUint64', 'Float32', 'Float64'].flatMap((type) => [
        `get${type}`,
        `set${type}`,
      ]),
    ],
    onlyInBrowsers: true,
    reason: 'libp2p only reads and writes bytes and lengths in lists of bytes',
  },
  {
    module: '@multiformats/multiaddr/dist/src/utils.js',
    names: ['onion2bytes', 'onion32bytes', 'bytes2onion'],
    onlyInBrowsers: true,
    reason: 'a browser tab cannot dial onion addresses',
  },
  {
    module: '@multiformats/multiaddr/dist/src/multiaddr.js',
    names: ['decapsulate', 'decapsulateCode'],
    onlyInBrowsers: true,
    reason: 'a browser tab shortens no addresses',
  },
  {
    module: 'p-event/index.js',
    replacement: `export function pEvent(target, name, { signal, rejectionEvents = ['error'], filter, timeout } = {}) {
        if (filter ?? timeout) throw new Error('the filters and timeouts of p-event are not bundled');
        const { promise, resolve, reject } = Promise.withResolvers();
        const abort = () => reject(signal.reason);
        const listeners = [[target, name, resolve], [signal, 'abort', abort], ...rejectionEvents.map((one) => [target, one, reject])];
        if (signal?.aborted) abort();
        for (const [source, event, listener] of listeners) source?.addEventListener(event, listener);
        return promise.finally(() => listeners.forEach(([source, event, listener]) => source?.removeEventListener(event, listener)));
      }`,
    onlyInBrowsers: true,
    reason: 'libp2p waits for single events, without filters and timeouts',
  },
  {
    module: 'weald/dist/src/common.js',
    pattern:
      /^ {4}(createDebug\.(disable|destroy) = \w+;|function (disable|toNamespace|destroy)\(.*?^ {4}\})/gms,
    onlyInBrowsers: true,
    reason: 'mosaik never disables or destroys its loggers',
  },
  {
    module: '@multiformats/multiaddr/dist/src/registry.js',
    names: ['removeProtocol'],
    onlyInBrowsers: true,
    reason: 'mosaik removes no protocol of addresses',
  },
  {
    module: 'fossil-delta/fossil-delta.js',
    pattern: /^const zDigits =.*?^\}\);|^ {4}putInt\(.*?^ {4}\}/gms,
    onlyInBrowsers: true,
    reason: 'a tab only applies deltas',
  },
  {
    module: 'weald/dist/src/browser.js',
    names: ['useColors'],
    // Six colours remain.
    pattern: /^ {4}'#(?!0066CC|00CC66|9933CC|CC0033|CC6600|FF0099)\w+',?$/gm,
    onlyInBrowsers: true,
    isCalled: true,
    reason: 'the consoles of all supported browsers show colours',
  },
  {
    module: 'it-pushable/dist/src/index.js',
    isWholeModule: true,
    onlyInBrowsers: true,
    reason: 'mosaik reads the streams of libp2p by their events',
  },
  {
    module: 'libp2p/dist/src/libp2p.js',
    names: [
      ...['dial', 'dialProtocol', 'isDialable', 'getDialQueue', 'getPeers', 'getPublicKey', 'hangUp'],
      ...['listen', 'unlisten', 'use', 'unuse', 'register', 'unregister'],
    ],
    // No service discovers or routes peers.
    pattern:
      /^ {8}\/\/ Peer routers.*?new RandomWalk.*?;|^( +)(components\.events\.addEventListener\('peer:update'|\(init\.peerDiscovery |if \(service\[\w+Symbol\]|#onDiscoveryPeer\().*?^\1\}(\);)?/gms,
    onlyInBrowsers: true,
    reason: 'mosaik uses its own connections',
  },
  {
    module: '@libp2p/utils/dist/src/abstract-message-stream.js',
    names: ['onRemoteCloseRead'],
    onlyInBrowsers: true,
    reason: 'Yamux cannot close only the reading side of a stream',
  },
  {
    module: 'libp2p/dist/src/components.js',
    names: ['checkServiceDependencies'],
    onlyInBrowsers: true,
    isCalled: true,
    reason: 'the services of a browser tab are fixed',
  },
  {
    module: 'libp2p/dist/src/registrar.js',
    names: [
      ...['register', 'unregister', 'getTopologies', 'use', 'unuse'],
      ...['_onDisconnect', '_onPeerUpdate', '_onPeerIdentify'],
    ],
    onlyInBrowsers: true,
    isCalled: true,
    reason: 'mosaik registers no topologies and no middleware',
  },
  {
    module: 'libp2p/dist/src/connection-manager/reconnect-queue.js',
    replacement: 'export class ReconnectQueue {}',
    reason: 'mosaik connects again by itself',
  },
  {
    module: 'libp2p/dist/src/connection-monitor.js',
    names: ['constructor', 'start'],
    reason: 'mosaik has its own detection of dead connections',
  },
  {
    module: 'libp2p/dist/src/connection-manager/index.js',
    names: [
      ...['openConnection', 'openStream', 'isDialable'],
      ...['getDialQueue', 'closeConnections', 'setMaxConnections'],
    ],
    // mosaik passes no metrics to libp2p, no lists of addresses to allow or deny, and no limit for each host.
    // A tab has no RSA keys. libp2p closes only connections without streams, and each connection of mosaik has one.
    pattern:
      /^ {8}(this\.metrics\?\.registerMetricGroup\(.*?^ {8}\}\);|\/\/ check deny list.*?(?=\/\/ check pending)|if \((isNetworkAddress\(|peerId\.publicKey ).*?^ {8}\}|this\.(allow|deny) = .*?;|\/\/ controls individual peers.*?(?=^ {4}\}))/gms,
    onlyInBrowsers: true,
    reason: 'mosaik uses the dial queue only for dnsaddr addresses, which a browser tab cannot look up',
  },
  {
    module: 'libp2p/dist/src/transport-manager.js',
    names: [
      'remove',
      'removeAll',
      'unlisten',
      'closeListener',
      'ipv6Unsupported',
      'listenTransportForMultiaddr',
    ],
    // A tab listens on no IP addresses, and tolerates no failure.
    pattern:
      /^ {8}if \(this\.(ipv6Unsupported|faultTolerance).*?^ {8}\}|(else )?if \(IP[46]\.matches\(addr\)\) \{.*?\}|, you may need to remove.*?NO_FATAL/gms,
    onlyInBrowsers: true,
    reason: 'mosaik removes no transports and no listeners',
  },
  {
    module: 'libp2p/dist/src/config/connection-gater.browser.js',
    replacement: 'export const connectionGater = (gater = {}) => gater;',
    onlyInBrowsers: true,
    reason: 'only the dial queue of libp2p uses the default rule for addresses',
  },
  {
    module: '@multiformats/multiaddr-matcher/dist/src/index.js',
    replacement: `export const Circuit = { exactMatch: () => false };
      export let IP4, IP6, PEER_ID, QUIC_V1, TCP, WebRTC, WebRTCDirect, WebSockets, WebSocketsSecure, WebTransport;`,
    onlyInBrowsers: true,
    reason: 'in a tab, libp2p only asks whether a connection uses its relays, and mosaik has its own',
  },
  {
    module: 'libp2p/dist/src/connection-manager/utils.js',
    names: ['multiaddrToIpNet'],
    reason: 'mosaik passes no lists of addresses to allow or deny',
  },
  {
    module: 'libp2p/dist/src/content-routing.js',
    names: ['findProviders', 'provide', 'cancelReprovide', 'put', 'get'],
    reason: NO_ROUTERS,
  },
  {
    module: 'protons-runtime/dist/src/utils/reader.js',
    names: [...UNUSED_NUMBERS, 'readLongVarint', 'readFixed64'],
    onlyInBrowsers: true,
    reason: NO_NUMBERS,
  },
  {
    module: 'protons-runtime/dist/src/utils/writer.js',
    names: UNUSED_NUMBERS,
    // These variants of two methods are for Node.
    pattern: /^if \(globalThis\.Buffer.*?^\}/gms,
    onlyInBrowsers: true,
    reason: NO_NUMBERS,
  },
  {
    module: '@libp2p/noise/dist/src/proto/payload.js',
    pattern: /, function\* \(reader.*?^ {12}\}/gms,
    onlyInBrowsers: true,
    reason: 'libp2p decodes whole messages, and never streams their fields',
  },
  {
    module: '@libp2p/utils/dist/src/private-ip.js',
    isWholeModule: true,
    onlyInBrowsers: true,
    isCalled: true,
    reason: 'only the dial queue and the address manager of libp2p distinguish private addresses',
  },
  {
    module: 'multiformats/dist/src/cid.js',
    replacement: `export const CID = {
        createV1: (_, multihash) => ({ multihash }),
        parse() { throw new Error('a browser tab reads only peer ids in base58, and no CIDs'); },
      };`,
    onlyInBrowsers: true,
    reason: 'libp2p creates CIDs only to read the multihash of a key',
  },
  {
    module: 'protons-runtime/dist/src/utils/utf8.js',
    replacement: `export const length = (text) => new TextEncoder().encode(text).length;
      export const read = (bytes, start, end) => new TextDecoder().decode(bytes.subarray(start, end));
      export const write = (text, bytes, offset) => new TextEncoder().encodeInto(text, bytes.subarray(offset)).written;`,
    onlyInBrowsers: true,
    reason: 'browsers have their own encoder for UTF-8',
  },
  {
    module: 'protons-runtime/dist/src/utils/longbits.js',
    names: ['toNumber', 'toBigInt', 'toString', 'zzEncode', 'zzDecode', 'fromBigInt', 'from'],
    onlyInBrowsers: true,
    reason: NO_NUMBERS,
  },
  ...['base2', 'base8', 'base256emoji'].map((base) => ({
    module: `multiformats/dist/src/bases/${base}.js`,
    replacement: 'export {};',
    reason: 'no id or address is written in this base',
  })),
  ...['base16', 'base32', 'base36', 'base58'].map((base) => ({
    module: `multiformats/dist/src/bases/${base}.js`,
    pattern: /^export const base(16upper|32\w+|36\w*|58flickr) = .*?^\}\);/gms,
    onlyInBrowsers: true,
    reason: 'no id or address is written in these variants',
  })),
  {
    module: '@libp2p/yamux/dist/src/muxer.js',
    names: ['onData', 'sendFrame', 'ping', 'handlePingResponse'],
    pattern:
      /^ {8}(if \(this\.enableKeepAlive\).*?^ {8}\}|this\.decoder = .*?;|this\.log\.trace\('received frame.*?;)/gms,
    reason: 'mosaik handles the frames and pings of Yamux itself',
  },
  {
    module: '@libp2p/yamux/dist/src/config.js',
    names: ['verifyConfig'],
    onlyInBrowsers: true,
    isCalled: true,
    reason: 'mosaik checks the only option of Yamux that users can set',
  },
  {
    module: '@libp2p/utils/dist/src/tracked-map.js',
    replacement: 'export const trackedMap = () => new Map();',
    onlyInBrowsers: true,
    reason: NO_METRICS,
  },
  ...['abstract-stream-muxer', 'abstract-multiaddr-connection'].map((name) => ({
    module: `@libp2p/utils/dist/src/${name}.js`,
    pattern: /this\.metrics\?\.increment\(.*\)(?=;$)/gm,
    onlyInBrowsers: true,
    reason: NO_METRICS,
  })),
  { module: '@libp2p/noise/dist/src/metrics.js', onlyInBrowsers: true, reason: NO_METRICS },
  {
    module: '@libp2p/noise/dist/src/logger.js',
    isCalled: true,
    reason: 'session keys are never logged',
  },
  { module: 'libp2p/dist/src/peer-routing.js', names: ['findPeer', 'getClosestPeers'], reason: NO_ROUTERS },
  { module: 'libp2p/dist/src/random-walk.js', names: ['walk', 'startWalk'], reason: NO_ROUTERS },
];
