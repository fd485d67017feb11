import { InvalidArgumentError, streamId, tag, uniqueId } from '@mosaik/primitives';
import { describe, expect, it, vi } from 'vitest';
import { ENTRY_LIMITS } from '../../src/entry/entry-codec.ts';
import { OwnEntry } from '../../src/entry/own-entry.ts';
import type { PeerEntry } from '../../src/entry/peer-entry.ts';
import { readSignedEntry } from '../../src/entry/signed-entry.ts';
import { NETWORK, peerId, signed } from '../support/entries.ts';

const VERSION = { start: 1, update: 2 };

function own(): OwnEntry {
  return new OwnEntry({ network: NETWORK, peer: peerId('self'), process: 1 });
}

/** The entry as other nodes decode it. */
async function asRead(entry: OwnEntry, addresses: string[] = []): Promise<PeerEntry> {
  const { bytes } = await signed(entry.build(VERSION, addresses));
  return readSignedEntry(bytes).entry;
}

describe('tags', () => {
  it('are added and removed once, together with their names', async () => {
    const entry = own();
    expect(entry.addTags(['a', 'b'])).toBe(true);
    expect(entry.addTags(['a'])).toBe(false);
    expect(await asRead(entry)).toMatchObject({ tags: [tag('a'), tag('b')], names: { [tag('a')]: 'a' } });
    expect(entry.removeTags(['a', 'c'])).toBe(true);
    expect(entry.removeTags(['a'])).toBe(false);
    expect((await asRead(entry)).tags).toEqual([tag('b')]);
  });

  it('are added one by one without encoding the entry each time', () => {
    const entry = own();
    using encodings = vi.spyOn(entry, 'buildDeparture');
    for (let index = 0; index < 1_000; index++) entry.addTags([`tag ${index}`]);
    expect(encodings.mock.calls.length).toBeLessThan(5);
  });

  it('have no name if they are given by id', async () => {
    const entry = own();
    entry.addTags([tag('a')]);
    expect(await asRead(entry)).toMatchObject({ tags: [tag('a')], names: {} });
  });

  it('with long names are announced with the beginning of the name, cut between characters', async () => {
    const entry = own();
    const cut = `${'x'.repeat(ENTRY_LIMITS.nameCharacters - 1)}😀 and more`;
    entry.addTags([cut]);
    const { names } = await asRead(entry);
    expect(Object.values(names).every((name) => name.isWellFormed())).toBe(true);
    expect(names[tag(cut)]?.startsWith('xxx')).toBe(true);
  });

  it('refuse names that are not well-formed text, because two of them would have one id', () => {
    expect(() => own().addTags(['half of 😀: \ud83d'])).toThrow(InvalidArgumentError);
  });
});

describe('offers', () => {
  it('are visible until the last owner withdraws them', async () => {
    const entry = own();
    const offer = { kind: 'stream', id: streamId('prices'), name: 'prices' } as const;
    expect(entry.offer(offer)).toBe(true);
    expect(entry.offer(offer)).toBe(false);
    expect(entry.withdraw(offer.id)).toBe(false);
    expect((await asRead(entry)).streams).toEqual([offer.id]);
    expect(entry.withdraw(offer.id)).toBe(true);
    expect(entry.withdraw(offer.id)).toBe(false);
    expect((await asRead(entry)).streams).toEqual([]);
  });
});

describe('tickets', () => {
  it('are added, and removed by a predicate', async () => {
    const entry = own();
    const [red, blue] = [uniqueId('red'), uniqueId('blue')];
    entry.addTicket({ class: red, data: new Uint8Array([1]) }, 0);
    entry.addTicket({ class: blue, data: new Uint8Array([2]), expiresAtMs: 5 }, 0);
    expect(entry.removeTickets((ticket) => ticket.class === red)).toBe(true);
    expect(entry.removeTickets((ticket) => ticket.class === red)).toBe(false);
    expect((await asRead(entry)).tickets).toEqual([
      { class: blue, data: new Uint8Array([2]), expiresAtMs: 5 },
    ]);
  });
});

describe('an entry that others would refuse is refused here without a change:', () => {
  const numbered = (count: number): string[] => Array.from({ length: count }, (_, index) => `tag ${index}`);

  it('more tags than an entry can have', async () => {
    const entry = own();
    expect(() => entry.addTags(numbered(ENTRY_LIMITS.ids + 1))).toThrow(InvalidArgumentError);
    expect((await asRead(entry)).tags).toEqual([]);
  });

  it('tags, tickets and offers that make the entry too large', async () => {
    const entry = own();
    expect(() => entry.addTags(numbered(ENTRY_LIMITS.ids))).toThrow(InvalidArgumentError);
    const ticket = { class: uniqueId('large'), data: new Uint8Array(ENTRY_LIMITS.ticketBytes) };
    for (let count = 0; count < 3; count++) entry.addTicket(ticket, 0);
    expect(() => entry.addTicket(ticket, 0)).toThrow(/entry/);
    for (let index = 0; ; index++) {
      try {
        entry.offer({ kind: 'stream', id: streamId(`stream ${index}`), name: `stream ${index}` });
      } catch (error) {
        expect(error).toBeInstanceOf(InvalidArgumentError);
        break;
      }
    }
    const addresses = Array.from({ length: ENTRY_LIMITS.addresses }, () => 'x'.repeat(80));
    const read = await asRead(entry, addresses);
    expect(read.tickets).toHaveLength(3);
    expect(read.streams.length).toBeGreaterThan(50);
  });

  it('but not more names than an entry can have; the others are omitted', async () => {
    const entry = own();
    const short = Array.from({ length: 700 }, (_, index) => index.toString(36));
    entry.addTags(short);
    const read = await asRead(entry);
    expect(read.tags).toHaveLength(700);
  });

  it('more tickets than an entry can have, and one that is too large', () => {
    const entry = own();
    const small = { class: uniqueId('small'), data: new Uint8Array(1) };
    for (let count = 0; count < ENTRY_LIMITS.tickets; count++) entry.addTicket(small, 0);
    expect(() => entry.addTicket(small, 0)).toThrow(InvalidArgumentError);
    const large = { class: uniqueId('large'), data: new Uint8Array(ENTRY_LIMITS.ticketBytes + 1) };
    expect(() => own().addTicket(large, 0)).toThrow(InvalidArgumentError);
  });
});

it('a ticket can be renewed any number of times, because expired tickets are removed', () => {
  const entry = own();
  const [red, blue] = [uniqueId('red'), uniqueId('blue')];
  const other = { class: blue, data: new Uint8Array(1), expiresAtMs: 1 };
  entry.addTicket(other, 0);
  const renew = (at: number): void =>
    entry.addTicket({ class: red, data: new Uint8Array(500), expiresAtMs: at + 15 }, at);
  for (let at = 0; at < 10 * ENTRY_LIMITS.tickets; at += 10) renew(at);
  expect(entry.build({ start: 0, update: 0 }, []).tickets.map(({ expiresAtMs }) => expiresAtMs)).toEqual([
    635, 645,
  ]);
});

it.each([
  { expiresAtMs: 2_000_000_000_000.5 },
  { expiresAtMs: Number.POSITIVE_INFINITY },
  { expiresAtMs: new Date(0) },
  { class: 'licence' },
  { data: 'text' },
])('a ticket with %o is refused, and other nodes can still read the entry', async (fields) => {
  const entry = own();
  const ticket = { class: uniqueId('licence'), data: Uint8Array.of(1), ...fields };
  expect(() => entry.addTicket(ticket as never, 0)).toThrow(InvalidArgumentError);
  expect((await asRead(entry)).tickets).toEqual([]);
});
