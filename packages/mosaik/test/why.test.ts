import { setLogSink } from '@mosaik/primitives';
import { createWorld } from '@mosaik/testing';
import { withoutPeerId } from '@mosaik/transport';
import { expect, it, vi } from 'vitest';
import { memory } from '../src/groups.ts';
import { Counter, Network, type NetworkOptions } from '../src/index.ts';
import { problemsOf } from '../src/prometheus/readiness.ts';

it('two nodes with one key report it in their logs, and by why() of node and groups', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  const lines: string[] = [];
  const restore = setLogSink(({ message }) => lines.push(message));
  await world.run(async () => {
    const start = (name: string, secretKey = name) =>
      Network.create('demo', {
        transport: world.host(name).transport({ secretKey }),
        bootstrap: ['sim://beacon'],
      });
    const beacon = await start('beacon');
    expect(beacon.why().code).toBe('alone');
    const first = await start('first', 'one key');
    await world.sleep(1_000);
    const replicas = [first, await start('second', 'one key')];
    const groups = await Promise.all(
      replicas.map((replica) => replica.groups.join({ key: 'k', machine: Counter })),
    );
    const codes = (): string[] => [...replicas, ...groups].map((each) => each.why().code);
    await world
      .until(() => codes().every((code) => code === 'identityConflict'), { withinMs: 30_000 })
      .catch(() => expect(codes()).toEqual(Array(4).fill('identityConflict')));
    expect(beacon.why().code).toBe('ok');
    await world.sleep(60_000);
    expect(codes()).toEqual(Array(4).fill('identityConflict'));
    expect(lines.filter((line) => line.includes('another process runs with the key'))).toHaveLength(2);
    await Promise.all([beacon, ...replicas].map((node) => node.close()));
  });
  restore();
  expect(world.errors).toEqual([]);
});

it('a node reports why its bootstrap addresses refuse it, and that its network is open', async () => {
  const world = createWorld({ seed: 7, networkName: 'demo' });
  await world.run(async () => {
    const start = (name: string, bootstrap: string, secrets: string[] = []): Promise<Network> =>
      Network.create('demo', {
        transport: world.host(name).transport({ secrets }),
        bootstrap: [`sim://${bootstrap}`],
        secrets,
      });
    const secret = 'a1'.repeat(32);
    const members = [await start('first', 'second', [secret]), await start('second', 'first', [secret])];
    const strangers = [await start('stranger', 'first'), await start('other', 'stranger')];
    const [stranger] = strangers;
    await world.until(() => [...members, ...strangers].every(({ discovery }) => discovery.stats.known === 1));
    expect(members.map((member) => member.why().text)).toEqual(Array(2).fill('1 other node is known'));
    expect(stranger?.why().text).toBe(
      '1 other node is known; the network is open: anyone who reaches a port can join',
    );
    const outdated = await start('outdated', 'first', ['b2'.repeat(32)]);
    await world.sleep(1_000);
    expect(outdated.why()).toMatchObject({
      code: 'alone',
      text: expect.stringMatching(/sim:\/\/first.*same network name and secret/),
    });
    await Promise.all([...members, ...strangers, outdated].map((node) => node.close()));
  });
  expect(world.errors).toEqual([]);
});

it('a node reports that its clock differs from those of most peers, which name it as well', async () => {
  const world = createWorld({ seed: 8, networkName: 'demo' });
  await world.run(async () => {
    const start = (name: string): Promise<Network> =>
      Network.create('demo', {
        transport: world.host(name, { skewMs: name === 'wrong' ? 3_900_000 : 0 }).transport(),
        bootstrap: name === 'first' ? [] : ['sim://first'],
      });
    const [first, second, wrong] = [await start('first'), await start('second'), await start('wrong')];
    await world.until(() => wrong.why().code === 'clock', { withinMs: 10_000 });
    expect(wrong.why().text).toMatch(
      /^the clock of this machine is 1 h \d min ahead of those of most peers$/,
    );
    expect(Math.abs(wrong.discovery.wallNow() - first.runtime.wallNow())).toBeLessThan(1_000);
    // Each node reads the clocks of its peers at other times.
    await world.until(() => second.why().text.includes('clock'), { withinMs: 10_000 });
    expect(second.why()).toMatchObject({
      code: 'ok',
      text: expect.stringMatching(/; the clock of \S+ is 1 h/),
    });
    await Promise.all([first, second, wrong].map((node) => node.close()));
  });
  expect(world.errors).toEqual([]);
});

it('a node that is alone and gets no ticket reports both by why()', async () => {
  const world = createWorld({ seed: 10, networkName: 'demo' });
  const lines: string[] = [];
  const restore = setLogSink(({ message }) => lines.push(message));
  await world.run(async () => {
    await using node = await Network.create('demo', { transport: world.host('alone').transport() });
    node.discovery.keepTicket(() => Promise.reject(new Error('the issuer is down')));
    await world.until(() => node.discovery.stats.ticketProblems.length > 0, { withinMs: 1_000 });
    expect(node.why()).toMatchObject({
      code: 'alone',
      text: expect.stringMatching(/; this node cannot get or renew a ticket: the issuer is down$/),
    });
  });
  restore();
  expect(lines).toEqual(['this node cannot get or renew a ticket, and tries again: the issuer is down']);
});

it('a node whose group waits for room on a full disk is not ready, and why() of the group reports the disk', async () => {
  const world = createWorld({ seed: 9, networkName: 'demo' });
  await world.run(async () => {
    await using node = await Network.create('demo', { transport: world.host('full').transport() });
    const storage = memory();
    let fullForMs: number | undefined;
    const group = await node.groups.join({
      key: 'k',
      machine: Counter,
      storage: {
        ...storage,
        open: async (options) =>
          Object.defineProperty(await storage.open(options), 'fullForMs', { get: () => fullForMs }),
      },
    });
    await group.execute({ add: 1 });
    expect(await problemsOf(node)).toEqual([]);
    fullForMs = 2_000;
    expect(group.why()).toMatchObject({
      code: 'diskFull',
      text: expect.stringMatching(/^the disk is full, .*\(for 2\.0 s\)$/),
    });
    expect(await problemsOf(node)).toEqual([expect.stringContaining('the disk is full')]);
    fullForMs = undefined;
    expect(await problemsOf(node)).toEqual([]);
  });
  expect(world.errors).toEqual([]);
});

it('the first node of a network reports that no port is forwarded if it listens only on this machine', async () => {
  const lines: string[] = [];
  const restore = setLogSink(({ message }) => lines.push(message));
  const forward = (): never => expect.unreachable();
  const portForwarder = { name: 'UPnP', forward, remove: async () => {} };
  await using node = await Network.create('demo', { transport: { portForwarder } });
  const problem = 'UPnP has failed: this node does not listen for TCP connections from other machines';
  expect(node.why().text).toBe(`no other node is known; ${problem}`);
  restore();
  expect(lines).toEqual([problem]);
  const uncalled = Network.create('demo', { transport: { portForwarder: (() => {}) as never } });
  await expect(uncalled).rejects.toThrow(
    'portForwarder must be a port forwarder, such as upnp(), got a function',
  );
});

it('a bootstrap node and a node with a copy of its key both report it', async () => {
  const lines: string[] = [];
  const restore = setLogSink(({ message }) => lines.push(message));
  const options = { secrets: ['a1'.repeat(32)], secretKey: 'b2'.repeat(32), listen: ['127.0.0.1:0'] };
  await using original = await Network.create('demo', options);
  const bootstrap = original.local.addresses.value.map(withoutPeerId);
  await using copy = await Network.create('demo', { ...options, bootstrap });
  const codes = (): string[] => [original, copy].map((node) => node.why().code);
  await vi.waitUntil(() => codes().every((code) => code === 'identityConflict'), { timeout: 10_000 });
  restore();
  expect(lines.filter((line) => line.includes('another process runs with the key'))).toHaveLength(2);
  // A node that reaches itself at another address is no conflict.
  await using alone = await Network.create('demo', { ...options });
  await expect(
    alone.transport.connect(alone.local.addresses.value.map(withoutPeerId)[0] ?? ''),
  ).rejects.toMatchObject({
    reason: 'self',
  });
  expect(alone.why().code).toBe('alone');
});

it('a node that is alone is ready only if it does not look for a network', async () => {
  const world = createWorld({ seed: 1, networkName: 'demo' });
  await world.run(async () => {
    const start = (name: string, options: NetworkOptions): Promise<Network> =>
      Network.create('demo', { transport: world.host(name).transport(), ...options });
    await using first = await start('first', { bootstrap: ['sim://first'] });
    await using dialling = await start('dialling', { bootstrap: ['sim://absent'] });
    await using searching = await start('searching', { find: [{ name: 'empty', async *find() {} }] });
    const counts = (): Promise<number[]> =>
      Promise.all([dialling, searching].map(async (node) => (await problemsOf(node)).length));
    expect(await counts()).toEqual([1, 1]);
    await world.sleep(5_000);
    expect([(await problemsOf(first)).length, ...(await counts())]).toEqual([0, 1, 1]);
  });
});
