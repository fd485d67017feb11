import { monitorEventLoopDelay } from 'node:perf_hooks';

/** Interval of the timer that detects pauses, in ms. */
const RESOLUTION_MS = 5;

const delay = monitorEventLoopDelay({ resolution: RESOLUTION_MS });

let longestWorkMs = 0;
/** CPU time of this thread at the last sample. Undefined unless pauses are measured. */
let sampledAtMs: number | undefined;

/** Starts to measure the pauses of this process's event loop. */
export function watchPauses(): void {
  if (!delay.enable()) return;
  sampledAtMs = threadMs();
  setInterval(sampleWork, RESOLUTION_MS).unref();
}

/**
 * Returns the most CPU time that the main thread has used without running a timer since the last call, in ms. Unlike a pause, it excludes
 * the time in which the thread waits for a core, a disk or other threads.
 */
export function takeLongestWork(): number {
  sampleWork();
  const longestMs = longestWorkMs;
  longestWorkMs = 0;
  return longestMs;
}

function sampleWork(): void {
  if (sampledAtMs === undefined) return;
  const nowMs = threadMs();
  longestWorkMs = Math.max(longestWorkMs, nowMs - sampledAtMs);
  sampledAtMs = nowMs;
}

function threadMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

/** Returns the longest pause of this process's event loop since the last call, in ms. 0 unless pauses are measured. */
export function takeLongestPause(): number {
  const longestMs = Math.max(0, delay.max / 1_000_000 - RESOLUTION_MS);
  delay.reset();
  return longestMs;
}
