import { clockText, type Discovery, explainIsolation } from '@mosaik/discovery';
import { durationText } from '@mosaik/primitives';
import { describeReachability, type Transport } from '@mosaik/transport';

/** The first problem that keeps a node from working in its network. */
export interface NodeReason {
  readonly code:
    | 'ok'
    /** Another process uses the same secret key. */
    | 'identityConflict'
    /** The membership pass of this node is missing, expired or revoked. */
    | 'notMember'
    /** This node has found no other node. */
    | 'alone'
    /** A ticket that this node keeps with `keepTicket` cannot be renewed. */
    | 'ticket'
    /** The clock of this machine differs from those of most peers. Only code that reads the clock is affected. */
    | 'clock';
  /** Description of the problem, or of the state if `code` is `ok`. */
  readonly text: string;
  /** What to do about the problem. Empty if `code` is `ok`. */
  readonly remedy: string;
}

/** Maximum number of peers with a wrong clock that are listed. */
const CLOCKS_MAX = 3;

/** Whether a node has no problem. A node that is alone is healthy only if it may be the first of its network. */
export function isHealthy(transport: Transport, discovery: Discovery): boolean {
  const { code } = explainNode(transport, discovery);
  return code === 'ok' || (code === 'alone' && discovery.stats.mayBeFirst);
}

/** Returns the first problem of a node, or `ok`. */
export function explainNode({ local, membership }: Transport, { stats }: Discovery): NodeReason {
  if (stats.identityConflict !== undefined) {
    return {
      code: 'identityConflict',
      text: 'another process runs with the key of this node, and messages reach only one of the two',
      remedy: 'give each node its own secretKey',
    };
  }
  const { ownProblem } = membership;
  if (ownProblem !== undefined) {
    const renew = `get a new pass with: mosaik authority issue ${local.peerId}`;
    const remedy = ownProblem.code === 'expired' ? `set the clock of this machine, or ${renew}` : renew;
    return { code: 'notMember', text: ownProblem.text, remedy };
  }
  const [ticketProblem] = stats.ticketProblems;
  const ticketText = `this node cannot get or renew a ticket: ${ticketProblem}`;
  if (stats.known === 0) {
    const remedy = 'start another node of this network, or give the address of one as bootstrap';
    const refused = Array.from(membership.refused.values(), ({ text }) => `; ${text}`);
    const ticket = ticketProblem === undefined ? '' : `; ${ticketText}`;
    const { forwarding } = local.reachability;
    const port = forwarding === undefined ? '' : `; ${forwarding}`;
    const text = `${explainIsolation(stats) ?? 'no other node is known'}${refused.join('')}${ticket}${port}`;
    return { code: 'alone', text, remedy };
  }
  if (ticketProblem !== undefined) {
    return {
      code: 'ticket',
      text: ticketText,
      remedy: 'check the function that keepTicket calls, and the service from which it gets the ticket',
    };
  }
  if (stats.clockAheadMs !== 0) {
    const difference = `${durationText(Math.abs(stats.clockAheadMs))} ${stats.clockAheadMs > 0 ? 'ahead of' : 'behind'}`;
    return {
      code: 'clock',
      text: `the clock of this machine is ${difference} those of most peers`,
      remedy: 'set the clock of this machine, such as by NTP',
    };
  }
  return { code: 'ok', text: describeState(local, stats), remedy: '' };
}

/** Describes a node without problems, and what its operator should know. */
function describeState(
  { isOpen, reachability }: Transport['local'],
  { known, wrongClocks }: Discovery['stats'],
): string {
  const others = wrongClocks.length - CLOCKS_MAX;
  const notes = [
    describeReachability(reachability),
    isOpen ? 'the network is open: anyone who reaches a port can join' : undefined,
    ...wrongClocks.slice(0, CLOCKS_MAX).map((clock) => clockText(clock)),
    others > 0 ? `the clocks of ${others} more peers differ, too` : undefined,
  ];
  const state = known === 1 ? '1 other node is known' : `${known} other nodes are known`;
  return [state, ...notes.filter((note) => note !== undefined)].join('; ');
}
