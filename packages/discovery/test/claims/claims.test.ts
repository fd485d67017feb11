import type { PeerId } from '@mosaik/primitives';
import { setLogSink, uniqueId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { describe, expect, it, vi } from 'vitest';
import { Arbiter } from '../../src/claims/arbiter.ts';
import { ANSWERS_PER_TURN } from '../../src/claims/claimant.ts';
import { claimProtocol } from '../../src/claims/messages.ts';
import type { Claim, ClaimOptions, ClaimRecord, ClaimState, DiscoveryOptions } from '../../src/index.ts';
import { inWorld, type Node, startNode } from '../sim/cluster.ts';

const KEY = uniqueId('a group');

interface Claimant extends Node {
  readonly claim: Claim;
  readonly peer: PeerId;
}

async function start(
  world: World,
  name: string,
  bootstrap: readonly string[],
  { isDurable = false, ignoresAway, ...options }: Partial<ClaimOptions & DiscoveryOptions> = {},
): Promise<Claimant> {
  const host = world.hosts.find((known) => known.name === name) ?? world.host(name);
  host.restart();
  const node = await startNode(host, {
    ...options,
    bootstrap: bootstrap.map((other) => `sim://${other}`),
  });
  const claim = node.discovery.claim({ key: KEY, isDurable, ignoresAway, onChange: () => {} });
  return { ...node, claim, peer: node.discovery.me.peer };
}

/** A record that survives the processes of a host. */
function createRecord(): ClaimRecord {
  let kept: string | undefined;
  return {
    read: async () => kept,
    write: async (text) => {
      kept = text;
    },
  };
}

/** Lets all nodes request the right to create. Returns the nodes that got it. */
async function race(world: World, nodes: readonly Claimant[], forMs = 4_000): Promise<string[]> {
  for (const { claim } of nodes) claim.seek(true);
  await world.sleep(forMs);
  return nodes.filter(({ claim }) => claim.state.kind === 'granted').map(({ host }) => host.name);
}

const kindsOf = (nodes: readonly Claimant[]): ClaimState['kind'][] =>
  nodes.map(({ claim }) => claim.state.kind);

it('a node that is not ready asks less and less often, and at once when it is ready', () =>
  inWorld({ seed: 1 }, async (world) => {
    await start(world, 'a', []);
    const { claim, transport } = await start(world, 'b', ['a']);
    claim.seek(false);
    await world.sleep(300_000);
    using open = vi.spyOn(transport, 'open');
    await world.sleep(300_000);
    expect(claim.state.kind).toBe('free');
    expect(open.mock.calls.filter(([, { name }]) => name === claimProtocol.name).length).toBeOneOf([4, 5]);
    claim.seek(true, true);
    await world.until(() => claim.state.kind === 'granted', { withinMs: 100 });
  }));

describe('many claims of one node', () => {
  it('receive their answers over several turns of the event loop', () =>
    inWorld({ seed: 1 }, async (world) => {
      const { discovery, transport } = await start(world, 'a', []);
      const turns = [0];
      const onChange = (): void => {
        turns.push((turns.pop() ?? 0) + 1);
        if (turns.at(-1) === 1) transport.runtime.yieldTo(() => turns.push(0));
      };
      const claims = Array.from({ length: 3 * ANSWERS_PER_TURN }, (_, index) =>
        discovery.claim({ key: uniqueId(`group ${index}`), isDurable: false, onChange }),
      );
      for (const claim of claims) claim.seek(true);
      await world.until(() => claims.every(({ state }) => state.kind === 'granted'));
      expect(Math.max(...turns)).toBe(ANSWERS_PER_TURN);
    }));
});

describe('a bootstrap node that also lists the address of an absent arbiter', () => {
  it('grants nothing', () =>
    inWorld({ seed: 1 }, async (world) => {
      const bootstrap = ['a', 'b', 'c'];
      const { peer } = await start(world, 'b', bootstrap);
      await start(world, 'c', bootstrap);
      const claimant = await start(world, 'claimant', bootstrap);
      using _spy = vi.spyOn(Arbiter.prototype, 'bootstrapPeerWith').mockReturnValue(peer);
      expect(await race(world, [claimant], 20_000)).toEqual([]);
      expect(claimant.claim.state).toEqual({ kind: 'unreachable', address: 'sim://a' });
    }));
});

describe('a claim', () => {
  it.each<[string, Record<string, string[]>]>([
    ['all are told of one node', { a: [], b: ['a'], c: ['a'] }],
    ['each is told of the one before', { a: [], b: ['a'], c: ['b'] }],
    [
      'all are told of all, themselves included',
      { a: ['a', 'b', 'c'], b: ['a', 'b', 'c'], c: ['a', 'b', 'c'] },
    ],
    ['each is told of all others', { a: ['b', 'c'], b: ['a', 'c'], c: ['a', 'b'] }],
    ['the addresses form a ring', { a: ['b'], b: ['c'], c: ['a'] }],
  ])('is granted to one node when %s', (_, lists) =>
    inWorld({ seed: 1 }, async (world) => {
      const nodes: Claimant[] = [];
      for (const [name, bootstrap] of Object.entries(lists))
        nodes.push(await start(world, name, bootstrap, { claimRecord: createRecord() }));
      expect(await race(world, nodes)).toHaveLength(1);
      expect(kindsOf(nodes).toSorted()).toEqual(['granted', 'held', 'held']);
    }).then(() => {}),
  );

  it('waits for the bootstrap node, and is granted within a second of its start', () =>
    inWorld({ seed: 2 }, async (world) => {
      const b = await start(world, 'b', ['a']);
      expect(await race(world, [b], 20_000)).toEqual([]);
      expect(b.claim.state).toEqual({ kind: 'unreachable', address: 'sim://a' });
      await start(world, 'a', []);
      await world.sleep(1_500);
      expect(b.claim.state.kind).toBe('granted');
    }).then(() => {}));

  it('is granted at once to a node that no other node can contact, such as a browser tab without bootstrap addresses', () =>
    inWorld({ seed: 3 }, async (world) => {
      world.host('tab', { isReachable: false });
      expect(await race(world, [await start(world, 'tab', [])], 10)).toEqual(['tab']);
    }).then(() => {}));

  it('is not granted by a restarted arbiter while a live node holds it', () =>
    inWorld({ seed: 3 }, async (world) => {
      const a = await start(world, 'a', []);
      const b = await start(world, 'b', ['a']);
      await race(world, [b]);
      b.claim.keep();
      await world.sleep(1_000);
      a.host.crash();
      await world.sleep(5_000);
      const again = await start(world, 'a', []);
      expect(await race(world, [again])).toEqual([]);
      expect(again.claim.state).toEqual({ kind: 'held', by: [b.peer] });
    }).then(() => {}));

  it('is not granted by a restarted arbiter whose event loop was blocked until settleMs had passed', () =>
    inWorld({ seed: 7 }, async (world) => {
      const a = await start(world, 'a', []);
      const b = await start(world, 'b', ['a']);
      await race(world, [b]);
      b.claim.keep();
      await world.sleep(1_000);
      a.host.crash();
      await world.sleep(5_000);
      const again = await start(world, 'a', []);
      again.host.stall(3_000);
      expect(await race(world, [again], 10_000)).toEqual([]);
      expect(again.claim.state).toEqual({ kind: 'held', by: [b.peer] });
    }).then(() => {}));

  it('is granted again once the process that had it has ended, but not while it is only unreachable', () =>
    inWorld({ seed: 4 }, async (world) => {
      await start(world, 'a', []);
      const b = await start(world, 'b', ['a']);
      const c = await start(world, 'c', ['a']);
      await race(world, [b]);
      b.claim.keep();
      await world.sleep(1_000);
      const cut = world.faults.isolate(b.host);
      expect(await race(world, [c], 60_000)).toEqual([]);
      expect(c.claim.state).toEqual({ kind: 'away', by: [b.peer] });
      cut.heal();
      await world.sleep(10_000);
      expect(c.claim.state).toEqual({ kind: 'held', by: [b.peer] });
      b.host.crash();
      await world.sleep(6_000);
      expect(c.claim.state.kind).toBe('granted');
    }).then(() => {}));

  it('makes the arbiter check an absent holder no more often than the transport permits', () =>
    inWorld({ seed: 4 }, async (world) => {
      const a = await start(world, 'a', []);
      const b = await start(world, 'b', ['a']);
      const c = await start(world, 'c', ['a']);
      await race(world, [b]);
      b.claim.keep();
      await world.sleep(1_000);
      world.faults.isolate(b.host);
      await world.until(() => a.discovery.catalog.get(b.peer) === undefined);
      const connect = vi.spyOn(a.transport, 'connect').mockRejectedValue(new Error('no route to the host'));
      expect(await race(world, [c], 300_000)).toEqual([]);
      const checks = connect.mock.calls.filter(([, options]) => options?.claimedBy === b.peer);
      expect(checks.length).toBeGreaterThan(32);
      expect(checks.length).toBeLessThanOrEqual(32 + 30);
    }));

  it('is not granted again while the node that stores it on disk is stopped, unless the operator releases it', () =>
    inWorld({ seed: 6 }, async (world) => {
      await start(world, 'a', []);
      const b = await start(world, 'b', ['a'], { isDurable: true });
      const c = await start(world, 'c', ['a']);
      await race(world, [b]);
      b.claim.keep();
      await world.sleep(1_000);
      b.host.crash();
      expect(await race(world, [c], 60_000)).toEqual([]);
      expect(c.claim.state).toEqual({ kind: 'away', by: [b.peer] });
      const d = await start(world, 'd', ['a'], { ignoresAway: true });
      expect(await race(world, [d])).toEqual(['d']);
    }).then(() => {}));

  it('that was returned is granted to another node', () =>
    inWorld({ seed: 5 }, async (world) => {
      const a = await start(world, 'a', []);
      const b = await start(world, 'b', ['a']);
      expect(await race(world, [a])).toEqual(['a']);
      b.claim.seek(true);
      a.claim.giveUp();
      await world.sleep(2_000);
      expect(b.claim.state.kind).toBe('granted');
    }).then(() => {}));

  it('is granted again if its holder has given it up before any entry listed it', () =>
    inWorld({ seed: 5 }, async (world) => {
      const a = await start(world, 'a', []);
      const b = await start(world, 'b', ['a']);
      expect(await race(world, [b])).toEqual(['b']);
      b.claim.keep();
      b.claim.giveUp();
      expect(await race(world, [a])).toEqual(['a']);
    }));

  it('is not returned late by a node that has received the thing again meanwhile', () =>
    inWorld({ seed: 5 }, async (world) => {
      const a = await start(world, 'a', []);
      const b = await start(world, 'b', ['a']);
      expect(await race(world, [b])).toEqual(['b']);
      b.claim.keep();
      vi.spyOn(b.transport, 'open').mockRejectedValueOnce(new Error('the connection is lost'));
      b.claim.giveUp();
      b.claim.keep();
      await world.sleep(2_000);
      expect(await race(world, [a])).toEqual([]);
    }));

  it.each([
    ['away', 'a record'],
    ['unconfirmed', 'no record'],
  ])('of a new node is %s after a restart of the arbiter out of reach, with %s', (kind, kept) =>
    inWorld({ seed: 7 }, async (world) => {
      const claimRecord = kept === 'a record' ? createRecord() : undefined;
      const a = await start(world, 'a', [], { claimRecord });
      const b = await start(world, 'b', ['a']);
      await race(world, [b]);
      b.claim.keep();
      await world.sleep(1_000);
      const cut = world.faults.isolate(b.host);
      a.host.crash();
      await start(world, 'a', [], { claimRecord });
      const c = await start(world, 'c', ['a']);
      await race(world, [c], 20_000);
      expect(c.claim.state.kind).toBe(kind);
      cut.heal();
    }).then(() => {}),
  );

  it('to something on disk is granted by a restarted arbiter only if it is new, or the record began with the network', () =>
    inWorld({ seed: 10 }, async (world) => {
      const durable = { isDurable: true };
      const claimRecord = createRecord();
      const first = await start(world, 'a', [], { ...durable, claimRecord, isNewNetwork: true });
      first.host.crash();
      const recorded = await start(world, 'a', [], { ...durable, claimRecord });
      expect(await race(world, [recorded])).toEqual(['a']);
      recorded.host.crash();
      const forgetful = await start(world, 'a', [], { ...durable, claimRecord: createRecord() });
      expect(await race(world, [forgetful])).toEqual([]);
      expect(forgetful.claim.state).toEqual({ kind: 'unconfirmed' });
      forgetful.claim.seek(true, true);
      await world.sleep(1_000);
      expect(forgetful.claim.state.kind).toBe('granted');
    }).then(() => {}));

  it('is granted by a returning arbiter after its holder has left while another node was the arbiter', () =>
    inWorld({ seed: 12 }, async (world) => {
      const claimRecord = createRecord();
      const first = await start(world, 'a', [], { claimRecord });
      const holder = await start(world, 'holder', ['a']);
      await race(world, [holder]);
      holder.claim.keep();
      await world.sleep(1_000);
      first.host.crash();
      const other = await start(world, 'other', []);
      const former = await start(world, 'a', ['other'], { claimRecord });
      await world.until(() => former.discovery.catalog.get(holder.peer) !== undefined, { withinMs: 60_000 });
      await holder.discovery.close();
      await world.sleep(1_000);
      world.faults.isolate(holder.host);
      for (const { host } of [former, other]) host.crash();
      expect(await race(world, [await start(world, 'a', [], { claimRecord })], 20_000)).toEqual(['a']);
    }));

  it('is recorded by the time the arbiter has closed', () =>
    inWorld({ seed: 11 }, async (world) => {
      let running = 0;
      const claimRecord: ClaimRecord = {
        read: async () => undefined,
        write: async () => {
          running++;
          await world.sleep(50);
          running--;
        },
      };
      const { claim, discovery } = await start(world, 'a', [], { claimRecord });
      claim.keep();
      await world.until(() => running > 0);
      await discovery.close();
      expect(running).toBe(0);
    }).then(() => {}));

  it('reports the arbiter that cannot write its record, and is granted once it can', () =>
    inWorld({ seed: 9 }, async (world) => {
      let isFull = false;
      const claimRecord: ClaimRecord = {
        read: async () => undefined,
        write: async () => {
          if (isFull) throw new Error('no space left');
        },
      };
      const a = await start(world, 'a', [], { claimRecord });
      const nodes = [await start(world, 'b', ['a']), await start(world, 'c', ['a'])];
      isFull = true;
      const alerts: string[] = [];
      const restore = setLogSink(({ message }) => void alerts.push(message));
      expect(await race(world, nodes)).toEqual([]);
      restore();
      for (const { claim } of nodes) expect(claim.state).toEqual({ kind: 'unrecorded', by: [a.peer] });
      expect(alerts).toEqual([expect.stringContaining('no space left')]);
      await expect(start(world, 'd', [], { claimRecord })).rejects.toThrow(
        'cannot be written: no space left',
      );
      isFull = false;
      expect(await race(world, nodes)).toHaveLength(1);
    }).then(() => {}));

  it('is granted to no node while none may decide, and to one as soon as such a node has started', () =>
    inWorld({ seed: 8 }, async (world) => {
      const a = await start(world, 'a', [], { mayArbitrate: false });
      const b = await start(world, 'b', [], { mayArbitrate: false });
      // As multicast DNS does.
      await a.transport.connect('sim://b');
      expect(await race(world, [a, b], 20_000)).toEqual([]);
      expect(kindsOf([a, b])).toEqual(['undecided', 'undecided']);
      const c = await start(world, 'c', []);
      await c.transport.connect('sim://b');
      expect(await race(world, [a, b, c], 10_000)).toHaveLength(1);
    }).then(() => {}));
});

it('a claim that was granted and kept has to ask again before a second founding', () =>
  inWorld({ seed: 1 }, async (world) => {
    const founder = await start(world, 'a', []);
    expect(await race(world, [founder])).toEqual(['a']);
    founder.claim.keep();
    expect(founder.claim.state.kind).toBe('asking');
    expect(await race(world, [founder])).toEqual(['a']);
  }));

it('a claim whose onChange throws does not affect later claims', () =>
  inWorld({ seed: 1 }, async (world) => {
    using _sink = { [Symbol.dispose]: setLogSink(() => {}) };
    const node = await start(world, 'a', []);
    const onChange = (): never => {
      throw new Error('a bug');
    };
    node.discovery.claim({ key: uniqueId('another group'), isDurable: false, onChange }).seek(true);
    await world.sleep(4_000);
    expect(await race(world, [node])).toEqual(['a']);
  }));

describe('a node with the smallest bootstrap address', () => {
  it('leaves the decision to a bootstrap node that was started without addresses', () =>
    inWorld({ seed: 1 }, async (world) => {
      const origin = await start(world, 'm', [], { claimRecord: createRecord() });
      const added = await start(world, 'a', ['a', 'm'], { claimRecord: createRecord() });
      await world.sleep(5_000);
      world.faults.isolate(added.host);
      expect(await race(world, [origin, added], 20_000)).toEqual(['m']);
    }));

  it('decides when that node has provably ended', () =>
    inWorld({ seed: 1 }, async (world) => {
      const origin = await start(world, 'm', []);
      const added = await start(world, 'a', ['a', 'm'], { claimRecord: createRecord() });
      await world.sleep(5_000);
      origin.host.crash();
      expect(await race(world, [added], 30_000)).toEqual(['a']);
    }));

  it('decides when that node has been started again with addresses', () =>
    inWorld({ seed: 1 }, async (world) => {
      const origin = await start(world, 'm', [], { claimRecord: createRecord() });
      const added = await start(world, 'a', ['a', 'm'], { claimRecord: createRecord() });
      await world.sleep(5_000);
      origin.host.crash();
      const again = await start(world, 'm', ['a', 'm']);
      expect(await race(world, [again, added], 20_000)).toHaveLength(1);
    }));

  it('decides if the majority has answered once, although it has stopped since then', () =>
    inWorld({ seed: 1 }, async (world) => {
      const bootstrap = ['sim://a', 'sim://b'];
      const [a, b] = [world.host('a'), world.host('b')];
      const [{ discovery }] = await Promise.all([
        startNode(a, { bootstrap, claimRecord: createRecord() }),
        startNode(b, { bootstrap }),
      ]);
      await world.sleep(5_000);
      b.crash();
      await world.sleep(20_000);
      const claim = discovery.claim({ key: KEY, isDurable: false, onChange: () => {} });
      claim.seek(true);
      await world.until(() => claim.state.kind === 'granted', { withinMs: 5_000 });
    }));
});
