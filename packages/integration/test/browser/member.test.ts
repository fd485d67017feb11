import { fn, formatInvite, map, memory, Network, stream } from 'mosaik';
import type { PeerId } from 'mosaik/primitives';
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import type { MemberPage } from '../pages/member.ts';
import { bundlePages, CHROMIUM, hostPages } from '../support/browser.ts';
import { LOOPBACK } from '../support/nodes.ts';
import { startStack } from '../support/stack.ts';
import { until } from '../support/wait.ts';

declare const page: MemberPage;

/** Long enough for a busy machine, on which a browser starts slowly. */
const DEADLINE_MS = 120_000;
const LISTEN = [LOOPBACK, `${LOOPBACK}/ws`];
const NUMBERS = 100;

function webSocketsOf(addresses: readonly string[]): readonly string[] {
  return addresses.filter((address) => address.includes('/ws'));
}

/** Starts a node whose TCP address is smaller than that of its WebSocket. The system chooses both ports. */
async function startWithTcpFirst(): Promise<Network> {
  for (;;) {
    const node = await Network.create('kiosk', { listen: LISTEN });
    if (webSocketsOf(node.local.addresses.value.toSorted().slice(0, 1)).length === 0) return node;
    await node.close();
  }
}

// Debian's package `chromium` is sufficient.
describe.skipIf(CHROMIUM === undefined)('a browser tab', { timeout: 2 * DEADLINE_MS }, () => {
  let scripts: Awaited<ReturnType<typeof bundlePages>>;

  beforeAll(async () => {
    scripts = await bundlePages();
  }, DEADLINE_MS);

  it('exchanges streams with processes, also after the bootstrap node has died, and continues a replay when it is loaded again', async () => {
    const name = 'browsers';
    await using pages = await hostPages(scripts, '');
    await using bootstrap = await startStack({
      network: name,
      secretKey: 'bootstrap',
      bootstrap: [],
      listen: LISTEN,
    });
    const { addresses } = await bootstrap.call<{ addresses: string[] }>('local');
    const member = { network: name, bootstrap: [bootstrap.address], listen: LISTEN };
    // Tabs reach this node only through a relay.
    await using consumer = await startStack({
      ...member,
      secretKey: 'consumer',
      listen: [LOOPBACK],
      consumes: true,
    });
    await using node = await Network.create(name, {
      bootstrap: member.bootstrap,
      listen: LISTEN,
      preset: 'local',
    });
    const orders = stream<string>('orders');
    await node.store.retain(orders, { storage: memory() });
    const producer = node.streams.producer(orders);
    for (const order of ['a', 'b', 'c']) await producer.send(order);

    const [first, second] = await Promise.all([pages.open('member'), pages.open('member')]);
    const join = (tab: Page, bootstrap: readonly string[]): Promise<string> => {
      const options = { bootstrap: webSocketsOf(bootstrap), preset: 'local' } as const;
      return tab.evaluate(([network, given]) => page.join(network, given), [name, options] as const);
    };
    await Promise.all([join(first, addresses), join(second, addresses)]);
    expect(await second.evaluate(() => page.nextOrders(2))).toEqual(['a', 'b']);

    bootstrap.signal('SIGKILL');
    await first.evaluate((count) => page.produce(count), NUMBERS);
    await until('the consumer has all numbers', DEADLINE_MS, async () => {
      const { epochs, misplaced } = await consumer.seen();
      expect(misplaced).toEqual([]);
      return Object.values(epochs).some(({ data }) => data === NUMBERS);
    });

    await second.reload();
    await join(second, node.local.addresses.value);
    await producer.send('d');
    expect(await second.evaluate(() => page.nextOrders(2))).toEqual(['c', 'd']);
  });

  it('exchanges data directly with another tab, and through a relay if WebRTC fails', {
    tags: 'slow',
  }, async () => {
    // On a busy machine, connections are silent for some time, and tabs need long to connect directly.
    const options = { preset: 'wan', transport: { dialTimeoutMs: DEADLINE_MS } } as const;
    await using pages = await hostPages(scripts, '');
    await using relay = await Network.create('tabs', { ...options, listen: LISTEN });
    const bootstrap = webSocketsOf(relay.local.addresses.value);
    const [sender, receiver] = await Promise.all([pages.open('member'), pages.open('member')]);
    const join = (tab: Page): Promise<PeerId> =>
      tab.evaluate((given) => page.join('tabs', given), { ...options, bootstrap });
    const [senderId] = await Promise.all([join(sender), join(receiver)]);

    const relayLinks = () =>
      relay.transport.links().filter(({ protocol }) => protocol.includes('transport/relay'));
    const relayedBytes = (): number => relayLinks().reduce((sum, { stats }) => sum + stats.receivedBytes, 0);
    /** Sends blocks from one tab to the other. Returns the relay of the connection, if it has one. */
    const exchange = async (count: number): Promise<PeerId | undefined> => {
      const receiving = receiver.evaluate(([from, sent]) => page.receiveBlocks(from, sent), [
        senderId,
        count,
      ] as const);
      await sender.evaluate((sent) => page.sendBlocks(sent), count);
      return receiving;
    };
    expect(await exchange(1)).toBeUndefined();
    // Each tab keeps one link, through which others reach it.
    await until('the relayed connection is closed', DEADLINE_MS, () => relayLinks().length === 2);
    const before = relayedBytes();
    expect(await exchange(NUMBERS)).toBeUndefined();
    expect(relayedBytes()).toBe(before);

    await sender.evaluate(() => page.breakWebRtc());
    expect(await exchange(NUMBERS)).toBe(relay.local.peerId);
    expect(relayedBytes()).toBeGreaterThan(NUMBERS * 10_000);
  });

  it('runs the pages in the guide, and processes continue to write to a shared map after the tab is closed', async () => {
    const secrets = 'a1'.repeat(32);
    await using node = await Network.create('shop', { secrets, listen: LISTEN });
    const addresses = webSocketsOf(node.local.addresses.value);
    await using pages = await hostPages(scripts, formatInvite({ name: 'shop', addresses, secrets }));
    const tabs = await Promise.all([pages.open('page'), pages.open('notes')]);
    await node.streams.producer(stream<number>('prices')).send(4.2);
    await tabs[0].getByText('4.2').waitFor({ timeout: DEADLINE_MS });

    // A tab that could found the group would do so before this process opens the map.
    const isOpenInTab = (): boolean => [...node.discovery.catalog].some(({ groups }) => groups.length > 0);
    await until('the tab opens the map', DEADLINE_MS, isOpenInTab);
    const notes = await node.collections.open(map<string>('notes'));
    node.functions.handler(fn<string, string>('translate'), () => 'Buenos días');
    await tabs[1].getByText('Buenos días').waitFor({ timeout: DEADLINE_MS });
    await tabs[1].close();
    await notes.set('welcome', 'Bonjour');
  });

  it('founds a group if it may vote, although it cannot dial the smallest address of the arbiter', {
    tags: 'slow',
  }, async () => {
    await using pages = await hostPages(scripts, '');
    await using arbiter = await startWithTcpFirst();
    const tab = await pages.open('member');
    // As in an invite. With a peer id, any connection to that peer would count for an address.
    const addresses = arbiter.local.addresses.value.map((address) => address.replace(/\/p2p\/.*/, ''));
    await tab.evaluate((bootstrap) => page.join('kiosk', { bootstrap }), addresses);
    expect(await tab.evaluate(() => page.foundMap())).toBe(1);
  });

  it('continues stored streams and group logs when it is loaded again, and refuses them in a second tab', {
    tags: 'slow',
  }, async () => {
    await using pages = await hostPages(
      scripts,
      formatInvite({ name: 'offline', addresses: [], secrets: 'a1'.repeat(32) }),
    );
    const visits = await pages.open('visits');
    await visits.getByText('1 visits').waitFor({ timeout: DEADLINE_MS });
    await visits.reload();
    await visits.getByText('2 visits').waitFor({ timeout: DEADLINE_MS });
    const duplicate = await pages.open('visits');
    await expect
      .poll(async () => (await duplicate.pageErrors()).join(), { timeout: DEADLINE_MS })
      .toContain('the secret key "default" is in use by this or another tab');

    const [first, second] = await Promise.all([pages.open('member'), pages.open('member')]);
    expect(await first.evaluate(() => page.addStoredAddress())).toBe(1);
    await expect(second.evaluate(() => page.addStoredAddress())).rejects.toThrow('the log is in use');
    await first.reload();
    expect(await first.evaluate(() => page.addStoredAddress())).toBe(2);
  });
});
