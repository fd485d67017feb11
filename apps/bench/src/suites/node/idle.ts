import type { Child } from '../../child.ts';

/** Time after the start until a node counts as idle. Catalogs and connections have to settle, and V8 compiles code that runs for the first time. */
export const SETTLE_MS = 60_000;
export const IDLE_MS = 15_000;
const PAUSE_MS = 5_000;

export interface Idle {
  readonly cpuPercent: number;
  readonly rssMib: number;
  readonly pauseMs: number;
}

/** Measures the usage of an idle process, and afterwards its pauses. */
export async function idleFor(child: Child, durationMs: number): Promise<Idle> {
  const usage = (await child.request('idle', durationMs)) as Omit<Idle, 'pauseMs'>;
  return { ...usage, pauseMs: (await child.request('pause', PAUSE_MS)) as number };
}
