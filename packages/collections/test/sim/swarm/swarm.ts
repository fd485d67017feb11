import { type Runtime, randomInt } from '@mosaik/primitives';
import type { World } from '@mosaik/testing';
import { assertLinearizable, createHistory, type History } from '@mosaik/testing/linearizability';
import { inWorld } from '../../support/cluster.ts';
import { Members } from './members.ts';
import type { AnySubject } from './subject.ts';

/** Defects that the swarm must notice. */
export interface Mutant {
  /** Reads do not call `fresh()` first. */
  readonly readsStale?: boolean;
}

export interface SwarmResult {
  readonly operations: number;
  readonly answered: number;
  readonly faults: number;
}

/**
 * Clients use one collection on all nodes while nodes crash, stall and are cut off. Then everything heals, and the answers must be linearizable,
 * the contents equal, and equal to what each node's `changes()` add up to.
 */
export async function runSwarm(
  subject: AnySubject,
  options: { readonly seed: number; readonly mutant?: Mutant },
): Promise<SwarmResult> {
  let result: SwarmResult | undefined;
  await inWorld({ seed: options.seed }, async (world) => {
    result = await new Swarm(world, subject, options.mutant ?? {}).run();
  });
  return result as SwarmResult;
}

class Swarm {
  readonly #world: World;
  readonly #subject: AnySubject;
  readonly #mutant: Mutant;
  readonly #members: Members;
  readonly #history: History<unknown, unknown>;
  #isOver = false;
  #lastValue = 0;

  constructor(world: World, subject: AnySubject, mutant: Mutant) {
    this.#world = world;
    this.#subject = subject;
    this.#mutant = mutant;
    this.#members = new Members(world, subject);
    this.#history = createHistory(world.runtime);
  }

  get #runtime(): Runtime {
    return this.#world.runtime;
  }

  async run(): Promise<SwarmResult> {
    await this.#members.start();
    const clients = Array.from({ length: 3 }, (_, index) => this.#client(`c${index}`));
    const faults = 2 + randomInt(this.#runtime, 5);
    for (let fault = 0; fault < faults; fault++) {
      await this.#world.sleep(2_000 * this.#runtime.random());
      await this.#disturb();
    }
    this.#world.faults.clear();
    await this.#members.untilWhole();
    this.#isOver = true;
    await Promise.all(clients);
    await this.#members.checkEqual();
    // Rare histories need more steps than the default. Many more would not fit into memory.
    assertLinearizable(this.#subject.model, this.#history.operations as never, { maxSteps: 4_000_000 });
    const { operations } = this.#history;
    const answered = operations.filter(({ outcome }) => outcome.type === 'ok').length;
    await this.#members.close();
    return { operations: operations.length, answered, faults };
  }

  async #disturb(): Promise<void> {
    const { faults, hosts } = this.#world;
    const host = hosts[randomInt(this.#runtime, hosts.length)]!;
    const draw = this.#runtime.random();
    if (draw < 0.5) await this.#members.crash({ isLeader: draw < 0.3 });
    else if (draw < 0.65) host.stall(3_000 * this.#runtime.random());
    else if (draw < 0.75) faults.loseConnections({ perMinute: 20 * this.#runtime.random() });
    else {
      faults.clear();
      if (draw < 0.9) faults.isolate(host);
      else
        faults.oneWay(
          host,
          hosts.filter((other) => other !== host),
        );
    }
  }

  async #client(name: string): Promise<void> {
    while (!this.#isOver) {
      await this.#operate(name);
      await this.#world.sleep(100 * this.#runtime.random());
    }
  }

  async #operate(client: string): Promise<void> {
    const handle = this.#members.any();
    if (handle === undefined) return;
    const subject = this.#subject;
    const input = subject.draw(this.#runtime, ++this.#lastValue);
    const limit = new AbortController();
    const { signal } = limit;
    const operation = this.#history.invoke(client, input);
    let isEnded = false;
    const end = (finish: () => void): void => {
      if (!isEnded) finish();
      isEnded = true;
    };
    const run = async (): Promise<unknown> => {
      if (!subject.isRead(input)) return await subject.write(handle, input, signal);
      if (!this.#mutant.readsStale) await handle.fresh({ signal });
      return subject.read(handle, input);
    };
    const ended = run().then(
      (output) => end(() => operation.ok(output)),
      (error: { effect?: string }) => {
        const isWithoutEffect = subject.isRead(input) || error.effect === 'notApplied';
        end(() => (isWithoutEffect ? operation.fail() : operation.unknown()));
      },
    );
    // A node that crashes never answers.
    await Promise.race([ended, this.#world.sleep(500 + 5_000 * this.#runtime.random())]);
    limit.abort();
    await Promise.race([ended, this.#world.sleep(1)]);
    end(() => operation.unknown());
  }
}
