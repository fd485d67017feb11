import type { UnusedCode } from './unused-modules.ts';

/** The code for the connections and streams of libp2p that a browser tab does not need. */
export const UNUSED_CONNECTIONS: readonly UnusedCode[] = [
  {
    module: 'libp2p/dist/src/upgrader.js',
    names: ['getConnectionEncrypters'],
    pattern:
      /^ {8}this\.metrics = \{.*?^ {8}\};|^ {12}this\.metrics\.\w+\?\.increment\(.*?\}\);|this\.components\.metrics\?\.\w+\(maConn\);|if \(isEncryptionSkipped\(opts\)\) \{.*?^ {12}else/gms,
    onlyInBrowsers: true,
    reason: 'mosaik passes no metrics to libp2p, and encrypts each connection',
  },
  {
    module: 'libp2p/dist/src/connection.js',
    names: ['recordProtocol'],
    pattern:
      /^( +)(if \(this\.limits != null.*?^\1\}|options\.onProgress\?\.\(.*?^\1\}\)\);|this\.components\.metrics\?\.\w+\(muxedStream\);)/gms,
    onlyInBrowsers: true,
    isCalled: true,
    reason:
      'mosaik has no peer store, no limited connections and no metrics of libp2p, and observes only dials',
  },
  {
    module: '@libp2p/multistream-select/dist/src/handle.js',
    pattern: /^ {8}if \(protocol === 'ls'\) \{.*?^ {8}\}/gms,
    onlyInBrowsers: true,
    reason: 'no node asks a tab for the list of its protocols',
  },
  {
    module: 'it-length-prefixed/dist/src/encode.js',
    replacement: 'export let encode;',
    onlyInBrowsers: true,
    reason: 'libp2p uses this encoder only for the list of protocols',
  },
  {
    module: '@libp2p/noise/dist/src/utils.js',
    pattern: /this\.metrics\?\.\w+\.increment\(\);/g,
    onlyInBrowsers: true,
    reason: 'mosaik passes no metrics to libp2p',
  },
  {
    module: 'uint8-varint/dist/src/index.js',
    names: ['encodeUint8ArrayList'],
    onlyInBrowsers: true,
    reason: 'libp2p encodes lengths into arrays, and not into lists of them',
  },
];
