import type { TicketRules } from '@mosaik/discovery';
import { uniqueId } from '@mosaik/primitives';
import { expect, it, vi } from 'vitest';
import { fn } from '../../src/index.ts';
import { inWorld, startNodes } from '../support/cluster.ts';

const rulesOf = (name: string): TicketRules => ({
  signature: name,
  class: uniqueId(name),
  isValid: () => true,
});

it('callers that are created for each call share one ticket check for each list of rules', () =>
  inWorld({ seed: 1 }, async (world) => {
    const { caller } = await startNodes(world, 'caller');
    const ticketRules = rulesOf('region');
    const definitions = ['read', 'write'].map((name) => fn(name, { handlersNeed: rulesOf(name) }));
    using created = vi.spyOn(caller.discovery, 'checkTickets');
    for (let round = 0; round < 10; round++)
      for (const definition of definitions) caller.functions.caller(definition, { ticketRules });
    expect(created).toHaveBeenCalledTimes(2);
  }));
