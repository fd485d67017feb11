import { withTimeout } from '@mosaik/primitives';
import { CloseCode } from '../codes.ts';
import type { Link } from '../link/link.ts';
import type { Transport } from '../transport.ts';
import { decodeRequest, type RelayRequest, relayProtocol } from './protocol.ts';
import type { Relay } from './relay.ts';

/** Maximum number of connections between this node and one relay, or one peer that uses this node as a relay. */
const LINKS_PER_PEER = 256;
/** Time within which the request must arrive on a new link. */
const REQUEST_TIMEOUT_MS = 10_000;

/** The request with which a relay forwards a connection. */
export type ForwardedRequest = Extract<RelayRequest, { readonly kind: 'forward' }>;

interface RelayRequestsOptions {
  readonly transport: Pick<Transport, 'accept' | 'runtime'>;
  /** Undefined on a platform that cannot accept connections. */
  readonly relay: Relay | undefined;
  /** Handles a connection that a relay forwards to this node. The link carries its data. */
  readonly onConnection?: (link: Link<Uint8Array>, request: ForwardedRequest) => Promise<void>;
}

/** Accepts the requests of members that use this node as a relay, and the connections that another relay forwards. */
export function acceptRelayRequests({ transport, relay, onConnection }: RelayRequestsOptions): Disposable {
  const limit = { what: 'the request to a relay', timeoutMs: REQUEST_TIMEOUT_MS };
  const serve = async (link: Link<Uint8Array>): Promise<void> => {
    const first = await withTimeout(transport.runtime, limit, (signal) => link.receive({ signal })).catch(
      () => undefined,
    );
    const request = first && decodeRequest(first);
    if (request === undefined) return link.close(CloseCode.Malformed, 'no valid request has arrived');
    const served = request.kind === 'forward' ? onConnection?.(link, request) : relay?.serve(link, request);
    return served ?? link.close(CloseCode.NotAllowed, 'this node does not relay connections');
  };
  return transport.accept(relayProtocol, serve, { maxLinks: LINKS_PER_PEER });
}
