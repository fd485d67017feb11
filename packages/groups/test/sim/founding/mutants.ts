import type { Claim, ClaimOptions, Discovery } from '@mosaik/discovery';
import { toError } from '@mosaik/primitives';
import { PeerUnreachableError, type Transport } from '@mosaik/transport';
import type { Mutant } from './swarm.ts';

/** Returns a copy of the object with some methods replaced. */
export function withMethods<T extends object>(target: T, methods: Partial<T>): T {
  return new Proxy(target, {
    get(_, name) {
      const value: unknown = Reflect.get(name in methods ? methods : target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}

/** Every node gets the right to found a group at once. */
function grantAll(discovery: Discovery): Discovery {
  return withMethods(discovery, {
    claim: ({ onChange }: ClaimOptions): Claim => {
      let state: Claim['state'] = { kind: 'asking' };
      return {
        get state() {
          return state;
        },
        seek(isReady) {
          if (!isReady || state.kind === 'granted') return;
          state = { kind: 'granted' };
          queueMicrotask(onChange);
        },
        keep() {},
        giveUp() {},
        [Symbol.dispose]() {},
      };
    },
  });
}

/** Every member states that its group is new. */
function stateAllNew(discovery: Discovery): Discovery {
  return withMethods(discovery, {
    claim: (options: ClaimOptions): Claim => {
      const claim = discovery.claim(options);
      return withMethods(claim, { seek: (isReady) => claim.seek(isReady, true) });
    },
  });
}

/** A dial without an answer is treated as if the process had ended. */
function mistakeSilence(transport: Transport): Transport {
  return withMethods(transport, {
    connect: (address, options) =>
      transport.connect(address, options).catch((thrown: unknown) => {
        const cause = toError(thrown);
        throw cause instanceof PeerUnreachableError
          ? new PeerUnreachableError(address, [address], { cause, reason: cause.reason ?? 'refused' })
          : cause;
      }),
  });
}

const QUIET = {
  founders: undefined,
  startsMs: [0, 0, 0, 0],
  cutOff: [],
  cutMs: 2_000,
  count: 4,
  hasRecord: true,
} as const;

/** Bugs that lose acknowledged commands, each with the plans that show them. */
export const mutants: Readonly<Record<string, Mutant>> = {
  'members found groups without the right to': { discovery: grantAll },
  'a restarted arbiter decides before live nodes have contacted it': {
    settleMs: 1,
    // With a state file it needs no contact.
    forgetsClaims: true,
    plan: { ...QUIET, lists: 'seed', isDurable: false, faults: ['restart', 'restart', 'restart'] },
  },
  'a restarted arbiter has forgotten what it granted': {
    forgetsClaims: true,
    plan: { ...QUIET, lists: 'seed', isDurable: false, faults: ['restart alone', 'restart alone'] },
  },
  'a member that has lost its disk founds its group again': {
    discovery: stateAllNew,
    plan: { ...QUIET, lists: 'seed', isDurable: true, hasRecord: false, faults: ['full stop'] },
  },
  'a group in memory is founded again after a restart of the arbiter without a state file': {
    discovery: stateAllNew,
    plan: { ...QUIET, lists: 'seed', isDurable: false, hasRecord: false, faults: ['restart alone'] },
  },
  'an arbiter takes silence for the end of a process': {
    transport: mistakeSilence,
    firstSeed: 52,
    plan: { ...QUIET, lists: 'seed', isDurable: false, faults: ['cut off', 'cut off'] },
  },
};
