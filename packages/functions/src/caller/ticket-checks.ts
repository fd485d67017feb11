import type { TicketCheck, TicketRules } from '@mosaik/discovery';

interface SharedCheck {
  readonly rules: readonly TicketRules[];
  readonly check: TicketCheck;
}

/** Returns a function that creates only one check for the same rules. Callers are never closed, and a program may create one for each call. */
export function sharedChecks(
  create: (rules: readonly TicketRules[]) => TicketCheck,
): (rules: readonly TicketRules[]) => TicketCheck {
  const byLast = new Map<TicketRules | undefined, readonly SharedCheck[]>();
  return (rules) => {
    const similar = byLast.get(rules.at(-1)) ?? [];
    const known = similar.find(
      (other) =>
        other.rules.length === rules.length && other.rules.every((one, index) => one === rules[index]),
    );
    if (known !== undefined) return known.check;
    const check = create(rules);
    byLast.set(rules.at(-1), [...similar, { rules, check }]);
    return check;
  };
}
