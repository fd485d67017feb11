import {
  abortable,
  createScope,
  createWatch,
  type PeerId,
  type Runtime,
  type Scope,
  systemRuntime,
} from '@mosaik/primitives';
import {
  type Address,
  type Connection,
  type ConnectOptions,
  PeerUnreachableError,
  type Transport,
} from '@mosaik/transport';
import { afterEach, describe, expect, it } from 'vitest';
import { Bootstrap } from '../../src/overlay/bootstrap.ts';
import type { DialRetry } from '../../src/platform/node/dial-retry.ts';
import { peerId } from '../support/entries.ts';

const SELF = peerId('self');

/** The parts of a transport that bootstrapping uses, with a fixed answer for each address. */
class Room {
  readonly dialled: Address[] = [];
  readonly answers = new Map<Address, PeerId>();
  readonly selves = new Set<Address>();
  readonly names = new Map<Address, () => Promise<readonly Address[]>>();
  readonly connections = createWatch<ReadonlyMap<PeerId, Connection>>(new Map());
  readonly timers: { readonly delayMs: number; readonly fire: () => void }[] = [];
  onDial: ((options: ConnectOptions) => Promise<unknown>) | undefined;
  now: () => number = systemRuntime.now;
  /** Number of peers in the catalog. */
  peers = 0;
  readonly scope: Scope;
  readonly #own: readonly Address[];

  constructor(own: readonly Address[] = []) {
    this.#own = own;
    const runtime: Runtime = {
      ...systemRuntime,
      now: () => this.now(),
      setTimer: (delayMs, fire) => {
        const timer = { delayMs, fire };
        this.timers.push(timer);
        return { cancel: () => void this.timers.splice(this.timers.indexOf(timer), 1) };
      },
    };
    this.scope = createScope({ runtime, name: 'test', onError: () => {} });
  }

  /** Advances the time to the next dials. Returns the delay, or undefined if none is planned. */
  pause(): number | undefined {
    // The limits for dials are longer.
    const timer = this.timers.find(({ delayMs }) => delayMs < 400);
    if (timer === undefined) return undefined;
    this.timers.splice(this.timers.indexOf(timer), 1);
    timer.fire();
    return timer.delayMs;
  }

  seeds(addresses: readonly Address[], retry?: DialRetry): Bootstrap {
    const transport = {
      local: { peerId: SELF, addresses: createWatch(this.#own) },
      connections: this.connections,
      resolve: (address: Address) => this.names.get(address)?.(),
      connect: async (address: Address, options: ConnectOptions) => {
        this.dialled.push(address);
        await this.onDial?.(options);
        if (this.selves.has(address)) throw new PeerUnreachableError(address, [address], { reason: 'self' });
        const peer = this.answers.get(address);
        if (peer === undefined) throw new PeerUnreachableError(address, [address]);
        this.connections.set(new Map([...this.connections.value, [peer, {} as Connection]]));
        return peer;
      },
    };
    return new Bootstrap({
      scope: this.scope,
      transport: transport as unknown as Transport,
      bootstrap: addresses,
      count: () => this.peers,
      isKnown: () => true,
      isHolder: () => false,
      knowsHolders: () => true,
      onReached: () => {},
      onSelf: () => {},
      ...(retry && { retry }),
    });
  }
}

function settled(): Promise<void> {
  return new Promise((resolve) => systemRuntime.setTimer(1, resolve));
}

let room = new Room();
afterEach(() => room.scope.close());

describe('the address of this node is removed from the bootstrap addresses, and no similar one:', () => {
  const id = '/p2p/12D3KooWQYhTNQdmr3ArTeUHRYzFg94BKyTkoWBDWez9kSCVe2Xo';
  const cases: [own: Address, given: Address, isAsked: boolean][] = [
    ['sim://n8', 'sim://n8', false],
    ['sim://n89', 'sim://n8', true],
    ['sim://n8', 'sim://n89', true],
    [`/ip4/10.0.0.1/tcp/4000${id}`, '/ip4/10.0.0.1/tcp/4000', false],
    [`/ip4/10.0.0.1/tcp/4000${id}`, `/ip4/10.0.0.1/tcp/4000${id}`, false],
    [`/ip4/10.0.0.1/tcp/40001${id}`, '/ip4/10.0.0.1/tcp/4000', true],
    [`/ip4/10.0.0.1/tcp/4000${id}`, '/ip4/10.0.0.1/tcp/40001', true],
    [`/ip4/10.0.0.11/tcp/4000${id}`, '/ip4/10.0.0.1/tcp/4000', true],
    [`/ip4/10.0.0.1/tcp/4000${id}`, '/ip4/10.0.0.2/tcp/4000', true],
  ];

  it.each(cases)('at %s, given %s, dialled: %s', async (own, given, isAsked) => {
    room = new Room([own]);
    room.seeds([given]).wake();
    await settled();
    expect(room.dialled).toEqual(isAsked ? [given] : []);
  });
});

describe('an address where no node answers', () => {
  it.each([
    ['is dialled again and again if its machine is off', undefined, 0, [false, false, false]],
    ['keeps its accepted dial, and gets no other from a new node', 'accepted', 0, [true]],
    ['keeps its accepted dial, and gets short ones from a member', 'accepted', 1, [true, false, false]],
    ['gets no other dial during a slow handshake', 'answered', 1, [true]],
  ] as const)('%s', async (_, step, peers, areRunning) => {
    const signals: ConnectOptions['signal'][] = [];
    room = new Room();
    room.peers = peers;
    room.onDial = ({ onStep, signal }) => {
      signals.push(signal);
      if (step !== undefined) onStep?.(step);
      return abortable(new Promise(() => {}), 'connecting', { signal });
    };
    const bootstrap = room.seeds(['sim://seed']);
    for (let round = 0; round < 3; round++) {
      bootstrap.wake();
      for (const timer of room.timers.splice(0)) timer.fire();
      await settled();
    }
    expect(signals.map((signal) => !signal?.aborted)).toEqual(areRunning);
    await room.scope.close();
    expect(signals[0]?.aborted).toBe(true);
  });

  it('is recognised as an address of this node by a dial that has exceeded its short time limit', async () => {
    const answer = Promise.withResolvers<void>();
    room = new Room();
    room.selves.add('sim://proxy');
    room.onDial = ({ onStep }) => {
      onStep?.('accepted');
      return answer.promise;
    };
    const bootstrap = room.seeds(['sim://proxy']);
    bootstrap.wake();
    for (const timer of room.timers.splice(0)) timer.fire();
    await settled();
    answer.resolve();
    await settled();
    expect(bootstrap.others).toEqual([]);
  });

  it('is dialled at each regular attempt in a large network, also during a pause', async () => {
    room = new Room();
    room.peers = 110;
    room.now = () => 0;
    room.seeds(['sim://seed']).wake();
    await settled();
    room.pause();
    await settled();
    expect(room.dialled).toHaveLength(2);
  });

  it('is dialled rarely in a large network, however often the catalog changes', async () => {
    room = new Room();
    room.peers = 10_000;
    const bootstrap = room.seeds(['sim://seed']);
    for (let nowMs = 0; nowMs < 30_000; nowMs += 200) {
      room.now = () => nowMs;
      bootstrap.wake();
      await settled();
    }
    // The pauses are random, and last up to 25 s.
    expect(room.dialled.length).toBeGreaterThan(1);
    expect(room.dialled.length).toBeLessThan(20);
  });

  it('is no problem any more once it leads to this node', async () => {
    room = new Room();
    const seeds = room.seeds(['sim://a']);
    seeds.wake();
    await settled();
    expect(seeds.problems.size).toBe(1);
    room.selves.add('sim://a');
    room.pause();
    await settled();
    expect(seeds.problems.size).toBe(0);
  });

  it('is dialled again and again at the same interval, until a node answers', async () => {
    room = new Room();
    room.seeds(['sim://a', 'sim://b']).wake();
    await settled();
    expect(room.dialled).toEqual(['sim://a', 'sim://b']);
    for (let round = 0; round < 12; round++) {
      expect(room.pause()).toBeLessThan(300);
      await settled();
    }
    expect(room.dialled).toHaveLength(26);

    room.answers.set('sim://a', peerId('a'));
    room.answers.set('sim://b', peerId('b'));
    room.pause();
    await settled();
    expect(room.dialled).toHaveLength(28);
    expect(room.pause()).toBeLessThan(300);
    await settled();
    expect(room.dialled).toHaveLength(28);
    expect(room.pause()).toBeUndefined();
  });

  it('is dialled once at a time', async () => {
    room = new Room();
    const seeds = room.seeds(['sim://a']);
    for (let poke = 0; poke < 5; poke++) seeds.wake();
    await settled();
    expect(room.dialled).toEqual(['sim://a']);
  });

  it('turns out to be this node, and is not dialled again', async () => {
    room = new Room();
    room.selves.add('sim://me');
    const seeds = room.seeds(['sim://me']);
    seeds.wake();
    await settled();
    seeds.wake();
    await settled();
    expect(room.dialled).toEqual(['sim://me']);
    expect(seeds.others).toEqual([]);
  });
});

describe('an address where a node has answered', () => {
  it('is dialled again as soon as the connection to that node breaks', async () => {
    room = new Room();
    room.answers.set('sim://a', peerId('a'));
    const seeds = room.seeds(['sim://a']);
    seeds.wake();
    await settled();
    seeds.wake();
    await settled();
    expect(room.dialled).toEqual(['sim://a']);
    seeds.lost(peerId('a'));
    await settled();
    expect(room.dialled).toEqual(['sim://a', 'sim://a']);
  });
});

describe('a host name', () => {
  const [a, b, c] = ['sim://a', 'sim://b', 'sim://c'];

  it('with several records is treated as all nodes behind it', async () => {
    room = new Room([b]);
    room.names.set('sim://service', async () => [c, b, a]);
    const bootstrap = room.seeds(['sim://service']);
    expect([bootstrap.others, room.dialled]).toEqual([['sim://service'], []]);
    await settled();
    expect([bootstrap.others, bootstrap.own, room.dialled.sort()]).toEqual([[a, c], b, [a, c]]);
  });

  it('with many records also leads to a node if the first ones do not answer', async () => {
    room = new Room();
    const nodes = Array.from({ length: 8 }, (_, index) => `sim://n${index}`);
    room.names.set('sim://service', async () => nodes);
    for (const node of nodes.slice(5)) room.answers.set(node, peerId(node));
    let nowMs = 0;
    room.now = () => nowMs;
    const bootstrap = room.seeds(['sim://service']);
    await settled();
    expect(bootstrap.others).toEqual(nodes.slice(0, 5));
    nowMs = 1_000;
    room.pause();
    await settled();
    expect(room.connections.value.size).toBe(1);
  });

  it('is not dialled while it cannot be resolved', async () => {
    room = new Room();
    room.names.set('sim://service', () => Promise.reject(new Error('no such name')));
    const bootstrap = room.seeds(['sim://service']);
    bootstrap.wake();
    await settled();
    expect([bootstrap.others, room.dialled]).toEqual([['sim://service'], []]);
    expect([...bootstrap.problems]).toEqual([['sim://service', 'no such name']]);
  });

  it('that leads only to this node is dialled again, as a load balancer chooses another node each time', async () => {
    room = new Room();
    room.names.set('sim://service', async () => ['sim://service']);
    room.selves.add('sim://service');
    const bootstrap = room.seeds(['sim://service']);
    await settled();
    bootstrap.wake();
    await settled();
    expect(bootstrap.own).toBe('sim://service');
    room.selves.clear();
    room.answers.set('sim://service', peerId('a'));
    room.pause();
    await settled();
    expect(room.connections.value.size).toBe(1);
  });
});

it('a tab dials an address that does not answer less and less often, and at once when it is online again', async () => {
  room = new Room();
  let nowMs = 0;
  room.now = () => nowMs;
  let goOnline = (): void => {};
  const watchReturn = (onReturn: () => void) => {
    goOnline = onReturn;
    return () => {};
  };
  room.seeds(['sim://dead'], { maxDelayMs: 30_000, watchReturn }).wake();
  const dialsWithin = async (seconds: number): Promise<number> => {
    const before = room.dialled.length;
    for (const endMs = nowMs + seconds * 1_000; nowMs < endMs; nowMs += 250) {
      await settled();
      room.pause();
    }
    return room.dialled.length - before;
  };
  expect(await dialsWithin(30)).toBeLessThan(9);
  expect(await dialsWithin(30)).toBeLessThan(3);
  // The last pause may have started a dial.
  await settled();
  const before = room.dialled.length;
  goOnline();
  expect(room.dialled.length).toBe(before + 1);
});
