import { type NetworkId, type PeerId, type Runtime, TurnBudget } from '@mosaik/primitives';
import { type Link, type Protocol, protocolId } from '@mosaik/transport';
import { type ChannelFactory, createLink, FlowControl } from '@mosaik/transport/link';
import { decodeShared } from './messages.ts';
import { SubChannel } from './sub-channel.ts';

/** Number of deliveries after which other events run. One datum for thousands of local consumers would otherwise take a single turn. */
const DELIVERIES_PER_TURN = 512;

const budgets = new WeakMap<Runtime, TurnBudget>();

/** Options of {@link createLoopback}. */
export interface LoopbackOptions<M> {
  /** The id of this node. */
  readonly peer: PeerId;
  /** The network of this node. */
  readonly network: NetworkId;
  readonly runtime: Runtime;
  /** The protocol of the link. */
  readonly protocol: Protocol<M>;
}

/** Both ends of a link from this node to itself. */
export interface Loopback<M = Uint8Array> {
  readonly outbound: Link<M>;
  readonly inbound: Link<M>;
}

/**
 * Creates both ends of a link from this node to itself, so that a node serves its own consumers like those of other nodes. Packages
 * that build on streams use it for the same purpose.
 */
export function createLoopback<M>(options: LoopbackOptions<M>): Loopback<M> {
  const { peer, network, runtime, protocol } = options;
  const channels: SubChannel[] = [];
  const budget = budgets.get(runtime) ?? new TurnBudget(runtime, DELIVERIES_PER_TURN);
  budgets.set(runtime, budget);
  const windows = new FlowControl({ runtime, rttMs: () => 0, minWindowBytes: 1024 * 1024 });
  const channel: ChannelFactory = (events) => {
    const deliverAll = (): void =>
      deliver(
        created,
        channels.find((other) => other !== created),
      );
    const created: SubChannel = new SubChannel({
      id: 0,
      windows,
      events,
      onReady: () => {
        if (budget.spendItems() === undefined) queueMicrotask(deliverAll);
        else void budget.admit().then(deliverAll);
      },
      onClosed: () => {},
    });
    channels.push(created);
    return created;
  };
  const common = { peer, runtime, protocol, protocolId: protocolId(network, protocol), channel };
  return {
    outbound: createLink({ ...common, direction: 'outbound' }),
    inbound: createLink({ ...common, direction: 'inbound' }),
  };
}

function deliver(from: SubChannel, to: SubChannel | undefined): void {
  for (let message = from.next(); message !== undefined; message = from.next()) {
    to?.take(decodeShared(message));
    from.sent();
  }
}
