import type { Surveyed } from '@mosaik/dashboard';
import { jwtRules } from '@mosaik/tickets';
import { type ImageMeasurements, tdxRules } from '@mosaik/tickets/tdx';
import type { Network } from 'mosaik';
import { explainTicket, type TicketRules } from 'mosaik/discovery';
import { safeText, shortId, toError } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { usage } from '../failure.ts';
import { readInput } from '../input-file.ts';
import { type Finding, note, ok, wrong } from './finding.ts';

const signature = 'mosaik doctor';

export interface TicketOptions {
  /** File with the key of the issuer of JSON Web Tokens. */
  readonly ticketKey?: string;
  /** JSON file with the measurements of the accepted TDX images. */
  readonly ticketImages?: string;
}

/** Creates the rules by which to check the tickets of nodes. */
export async function ticketRulesOf(
  { io }: Context,
  { ticketKey, ticketImages }: TicketOptions,
): Promise<TicketRules[]> {
  const rules: TicketRules[] = [];
  if (ticketKey !== undefined)
    rules.push(jwtRules({ signature, keys: String(await readInput({ io }, ticketKey)) }));
  if (ticketImages !== undefined) {
    const text = String(await readInput({ io }, ticketImages));
    rules.push(tdxRules({ signature, measurements: imagesIn(text, ticketImages) }));
  }
  return rules;
}

/** Accepts a list of images, or a single one. */
function imagesIn(text: string, file: string): ImageMeasurements[] {
  try {
    return [JSON.parse(text)].flat();
  } catch (thrown) {
    throw usage(`${file} is not valid JSON: ${toError(thrown).message}`);
  }
}

/** Checks the tickets that nodes carry. Names the check that fails, which nodes never report to each other. */
export async function checkTickets(
  rules: TicketRules,
  { discovery, transport }: Network,
  nodes: readonly Surveyed[],
): Promise<Finding[]> {
  const findings = nodes.map(async ({ peer }) => {
    const who = shortId(peer.peer);
    const tickets = peer.tickets.filter((ticket) => ticket.class === rules.class);
    if (tickets.length === 0) return [note('ticket', `${who} has no ticket`)];
    const problems = tickets.map((ticket) =>
      explainTicket(rules, ticket, peer, { nowMs: discovery.wallNow(), transport }),
    );
    return (await Promise.all(problems)).map((problem) =>
      problem === undefined
        ? ok('ticket', `${who} has a valid ticket`)
        : wrong(
            'ticket',
            `a ticket of ${who} is refused: ${safeText(problem)}`,
            'issue a new ticket to this node',
          ),
    );
  });
  return (await Promise.all(findings)).flat();
}
