import { type Child, startChild } from '../../child.ts';
import { pipelined } from '../../in-flight.ts';
import type { PayloadName } from './payload.ts';
import type { Role } from './system.ts';
import type { SystemName } from './systems.ts';

/** A system under test. */
export interface Contender {
  readonly name: string;
  readonly system: SystemName;
  /** Address of the server, if the system has one. */
  readonly address?: string;
  /** Path of the program for all roles, if it is not `worker.ts`. */
  readonly program?: string;
}

/** Starts processes that use the same system and can discover each other. */
export interface Stage extends AsyncDisposable {
  start(role: Role): Promise<Child>;
  startAll(role: Role, count: number): Promise<Child[]>;
}

/** Number of processes that start concurrently, so that they do not delay each other too much. */
const STARTS_AT_ONCE = 2;

/** Creates a stage. Each process gets the address of the server or, without a server, the addresses of all processes that started before. */
export function openStage({ system, address, program }: Contender, payload: PayloadName): Stage {
  const stack = new AsyncDisposableStack();
  const found: string[] = [];
  const start = async (role: Role): Promise<Child> => {
    const known = address === undefined ? found : [address];
    const child = await (program === undefined
      ? startChild(new URL('./worker.ts', import.meta.url), [system, role, payload, ...known])
      : startChild(program, [role, payload, ...known]));
    if (child.ready !== '') found.push(child.ready);
    return stack.use(child);
  };
  return {
    start,
    async startAll(role, count) {
      const children: Child[] = [];
      // The others need the address of the first process.
      if (found.length === 0) children.push(await start(role));
      const left = count - children.length;
      await pipelined(left, STARTS_AT_ONCE, async () => children.push(await start(role)));
      return children;
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

/** Starts the processes of all systems, so that their runs can alternate. Waiting processes use no CPU time. */
export async function openAll<T>(
  contenders: readonly (Contender | undefined)[],
  open: (contender: Contender) => Promise<T>,
): Promise<(T | undefined)[]> {
  const opened: (T | undefined)[] = [];
  for (const contender of contenders) opened.push(contender && (await open(contender)));
  return opened;
}
