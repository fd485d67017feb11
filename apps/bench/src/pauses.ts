/** Interval of the timer that detects pauses, in ms. */
const RESOLUTION_MS = 5;

export interface Pauses {
  /** The longest pause of the event loop, in ms. */
  readonly pauseMs: number;
  /** The most CPU time that the main thread has used without running a timer, in ms. It excludes waits for a core, a disk or other threads. */
  readonly workMs: number;
}

export const NO_PAUSES: Pauses = { pauseMs: 0, workMs: 0 };

let longest = NO_PAUSES;
let timer: NodeJS.Timeout | undefined;
/** Undefined unless pauses are measured. */
let lastSample: ReturnType<typeof readClocks> | undefined;

/** Starts to measure the pauses of this process's event loop. Node's `monitorEventLoopDelay` would miss a pause right after each reset. */
export function watchPauses(): void {
  if (lastSample !== undefined) return;
  lastSample = readClocks();
  timer = setInterval(sample, RESOLUTION_MS).unref();
}

/** Ends the measurement. A simulation in this process fails if the timer reads the real clock. */
export function stopWatchingPauses(): void {
  clearInterval(timer);
  lastSample = undefined;
}

/** Returns the longest pauses since the last call, including the current turn. Zeros unless pauses are measured. */
export function takePauses(): Pauses {
  sample();
  const taken = longest;
  longest = NO_PAUSES;
  return taken;
}

export function longerOf(one: Pauses, other: Pauses): Pauses {
  return { pauseMs: Math.max(one.pauseMs, other.pauseMs), workMs: Math.max(one.workMs, other.workMs) };
}

function sample(): void {
  if (lastSample === undefined) return;
  const { realMs, threadMs } = lastSample;
  lastSample = readClocks();
  longest = longerOf(longest, {
    pauseMs: lastSample.realMs - realMs - RESOLUTION_MS,
    workMs: lastSample.threadMs - threadMs,
  });
}

function readClocks(): { readonly realMs: number; readonly threadMs: number } {
  const { user, system } = process.threadCpuUsage();
  return { realMs: performance.now(), threadMs: (user + system) / 1_000 };
}
