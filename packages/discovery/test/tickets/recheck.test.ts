import { uniqueId } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { expect, it, vi } from 'vitest';
import { type Discovery, type PeerInfo, peerInfo, ticketRules } from '../../src/index.ts';
import { inWorld, startNode } from '../sim/cluster.ts';
import { peerId } from '../support/entries.ts';

const Pass = uniqueId('test.pass');

/** Starts a node whose rules need two seconds, and a peer that they have accepted. */
async function start(world: World) {
  const { discovery } = await startNode(world.host('guard'));
  const guest = await startNode(world.host('guest'), { bootstrap: ['sim://guard'] });
  const { peer } = guest.discovery.me;
  guest.discovery.addTicket({ class: Pass, data: Uint8Array.of(1) });
  await world.until(() => discovery.catalog.get(peer)?.tickets.length === 1);
  const state = { isValid: true };
  const isValid = (): Promise<boolean> => world.sleep(2_000).then(() => state.isValid);
  const rules = ticketRules({ signature: 'pass/1', class: Pass, isValid });
  const tickets = discovery.checkTickets([rules], () => {});
  const refusal = (): string | undefined => tickets.refusalOf(discovery.catalog.get(peer) as PeerInfo);
  await tickets.settled(peer);
  expect(refusal()).toBeUndefined();
  return { state, rules, refusal };
}

it.each([true, false])('after recheck, an idle peer gets the new result, which is %s', async (isValid) => {
  await inWorld({ seed: 1 }, async (world) => {
    const { state, rules, refusal } = await start(world);
    state.isValid = isValid;
    rules.recheck();
    await world.sleep(15_000);
    expect(refusal() === undefined).toBe(isValid);
  });
});

it('after recheck, an active peer with a valid ticket keeps its access during the new check', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { rules, refusal } = await start(world);
    rules.recheck();
    for (let step = 0; step < 10; step++) {
      expect(refusal()).toBeUndefined();
      await world.sleep(500);
    }
  }));

it('many checks share one timer, and each reports the end of a ticket', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { discovery, transport } = await startNode(world.host('guard'));
    discovery.addTicket({ class: Pass, data: Uint8Array.of(1), expiresAtMs: discovery.wallNow() + 600_500 });
    await world.sleep(500);
    const rules = ticketRules({ signature: 'pass/1', class: Pass, isValid: () => true });
    const onChange = vi.fn();
    for (let count = 0; count < 1_000; count++)
      discovery.checkTickets([rules], onChange).refusalOf(peerInfo(discovery.me, undefined));
    using setTimer = vi.spyOn(transport.runtime, 'setTimer');
    await world.sleep(599_000);
    expect(setTimer.mock.calls.length).toBeLessThan(5_000);
    expect(onChange).not.toHaveBeenCalled();
    await world.sleep(2_000);
    expect(onChange).toHaveBeenCalledTimes(1_000);
  }));

it('a peer with many tickets does not displace the answers for other peers', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { discovery } = await startNode(world.host('guard'));
    const other = await startNode(world.host('other'));
    const isValid = vi.fn(() => true);
    const check = discovery.checkTickets(
      [ticketRules({ signature: 'pass/1', class: Pass, isValid })],
      () => {},
    );
    const withTicket = ({ me }: Discovery, number: number): PeerInfo =>
      peerInfo({ ...me, tickets: [{ class: Pass, data: Buffer.from(`${number}`) }] }, undefined);
    check.refusalOf(withTicket(discovery, 0));
    for (let number = 0; number < 17_000; number++) check.refusalOf(withTicket(other.discovery, number));
    isValid.mockClear();
    check.refusalOf(withTicket(discovery, 0));
    expect(isValid).not.toHaveBeenCalled();
  }));

it('many asynchronous answers cause few notifications, and the last one is reported within 100 ms', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { discovery } = await startNode(world.host('guard'));
    discovery.addTicket({ class: Pass, data: Uint8Array.of(1) });
    await world.sleep(500);
    let delayMs = 0;
    const isValid = (): Promise<boolean> => world.sleep(++delayMs).then(() => true);
    const peers = Array.from({ length: 500 }, (_, index) =>
      peerInfo({ ...discovery.me, peer: peerId(`guest ${index}`) }, undefined),
    );
    const admitted: number[] = [];
    const review = (): number => peers.filter((peer) => check.refusalOf(peer) === undefined).length;
    const rules = ticketRules({ signature: 'pass/1', class: Pass, isValid });
    const check = discovery.checkTickets([rules], () => admitted.push(review()));
    expect(review()).toBe(0);
    await world.sleep(601);
    expect(admitted.at(-1)).toBe(500);
    expect(admitted.length).toBeLessThan(20);
  }));
