import { expect, it } from 'vitest';
import { listTicketRules } from '../../src/tickets/rules.ts';

it('the error for a secret instead of ticket rules does not repeat the secret', () => {
  expect(() => listTicketRules('consumersNeed', 'the secret' as never)).toThrow(
    'consumersNeed must be ticket rules, or a list of them, got a string.',
  );
});
