import { readFile } from 'node:fs/promises';
import type { Discovery, Ticket } from '@mosaik/discovery';
import { InvalidArgumentError, requireKnownOptions, requirePositive, toError } from '@mosaik/primitives';
import type { Transport } from '@mosaik/transport';
import { encodeEvidence } from './evidence.ts';
import { EvidenceServer } from './evidence-server.ts';
import { encodeTicket, reportDataOf } from './ticket.ts';
import { getQuote } from './tsm.ts';
import { type Collateral, readCollateral } from './verify/collateral.ts';

const HOUR_MS = 3_600_000;

/** Options of {@link attest}. */
export interface AttestOptions {
  /** Lifetime of a ticket, in ms. It is renewed after two thirds of it. Other nodes fetch one quote in 10 s, so use at least 20 s. Default one hour. */
  readonly lifetimeMs?: number | undefined;
  /**
   * Collateral for this machine, which is sent with the quote: an object, the path of a JSON file, or a function. A file is read, and a function
   * called, for each ticket. Without it, the other nodes need their own.
   */
  readonly collateral?: Collateral | string | (() => Collateral | Promise<Collateral>) | undefined;
  /** Folder in which Linux creates reports. Default `/sys/kernel/config/tsm/report`. */
  readonly tsmFolder?: string | undefined;
  /** Returns a quote with the given 64 bytes, for machines that have another interface for it. Default: from Linux. */
  readonly quote?: ((reportData: Uint8Array) => Uint8Array | Promise<Uint8Array>) | undefined;
}

/**
 * Proves to the other nodes which image this node runs. Adds a ticket to the node's catalog entry, renews it, and sends its quote to nodes that
 * check it. Disposing the result removes the ticket.
 *
 * The key of the node must have been generated inside the guest and must never leave it. Any machine that has the key can use the same quote.
 *
 * @throws {TdxUnavailableError} when this process does not run in a TDX guest.
 */
export async function attest(
  node: { readonly transport: Transport; readonly discovery: Discovery },
  options: AttestOptions = {},
): Promise<Disposable> {
  const { lifetimeMs = HOUR_MS, collateral, tsmFolder } = options;
  const quote = options.quote ?? ((reportData: Uint8Array) => getQuote(reportData, tsmFolder));
  requireKnownOptions(options, { lifetimeMs, collateral, tsmFolder, quote });
  requirePositive('lifetimeMs', lifetimeMs);
  const { transport, discovery } = node;
  const server = new EvidenceServer();
  const createTicket = async (): Promise<Ticket> => {
    const endMs = Math.round(discovery.wallNow() + lifetimeMs);
    const { network, peerId } = transport.local;
    const evidence = encodeEvidence({
      quote: await quote(reportDataOf(network, peerId, endMs)),
      collateral: await currentCollateral(collateral),
    });
    return encodeTicket({ endMs, hash: server.replace(evidence) });
  };

  // Reports an error to the caller. Later ones are in `discovery.stats.ticketProblems`.
  let first: Ticket | undefined = await createTicket();
  const accepted = server.accept(transport);
  const kept = discovery.keepTicket(async () => {
    const ticket = first ?? (await createTicket());
    first = undefined;
    return ticket;
  });
  return {
    [Symbol.dispose]() {
      kept[Symbol.dispose]();
      accepted[Symbol.dispose]();
    },
  };
}

async function currentCollateral(source: AttestOptions['collateral']): Promise<Collateral | undefined> {
  if (source === undefined) return undefined;
  if (typeof source === 'string') return readCollateral(parseFile(source, await readFile(source, 'utf8')));
  return readCollateral(typeof source === 'function' ? await source() : source);
}

function parseFile(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (thrown) {
    throw new InvalidArgumentError('collateral', `must be a JSON file (${toError(thrown).message})`, path);
  }
}
