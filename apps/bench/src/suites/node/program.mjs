// An idle node, as the program of a user would start it: `program.mjs SYSTEM BOOTSTRAP [watch]`, with mosaik, plain libp2p or nothing. It is JavaScript, as
// it runs in a folder with the published packages. It uses the same messages as `reportReady` in child.ts.

const MIB = 1024 * 1024;
const PAUSE_RESOLUTION_MS = 5;
/** A coarser resolution for starts, whose CPU time is measured. */
const START_RESOLUTION_MS = 20;
const CLIENT_INTERVAL_MS = 150;

/** Resolves when the node knows a number of others. */
let joined;
/** Opens a map that all nodes share, and writes to it. */
let share;
/** Produces a stream, without any datums. */
let produce;
/** The longest pause of the last measurement, in ms. */
let longestMs = 0;

/** Functions that start a node. Each imports only what it needs. */
const start = {
  async ours(bootstrap) {
    const { Network, map, memory, stream } = await import('mosaik');
    // As in the other benchmarks, loading the program does not count as a pause.
    if (watch !== undefined) watchPauses(START_RESOLUTION_MS);
    const listen = ['/ip4/127.0.0.1/tcp/0'];
    const node = await Network.create('bench', { listen, bootstrap: bootstrap === '' ? [] : [bootstrap] });
    joined = (others) => node.discovery.watch().until(({ size }) => size >= others);
    produce = () => void node.streams.producer(stream('idle'));
    share = async () => {
      const options = { storage: memory(), consensus: { founders: 1 } };
      const shared = await node.collections.open(map('shared'), options);
      await shared.set(node.local.peerId, true);
    };
    return node.local.addresses.value[0];
  },
  /** Starts libp2p as its README shows: TCP, Noise and Yamux with default options. */
  async bare() {
    const [{ createLibp2p }, { tcp }, { noise }, { yamux }] = await Promise.all([
      import('libp2p'),
      import('@libp2p/tcp'),
      import('@libp2p/noise'),
      import('@libp2p/yamux'),
    ]);
    const node = await createLibp2p({
      addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      transports: [tcp()],
      connectionEncrypters: [noise()],
      streamMuxers: [yamux()],
    });
    return node.getMultiaddrs()[0]?.toString();
  },
  empty: () => '',
};

/** Waits for a while. Returns the CPU usage during this time, in percent of a core, and the memory at its end, in MiB. */
async function idle(durationMs) {
  const [startedAt, before] = [performance.now(), process.cpuUsage()];
  await new Promise((resolve) => setTimeout(resolve, durationMs));
  const { user, system } = process.cpuUsage(before);
  const elapsedMs = performance.now() - startedAt;
  return { cpuPercent: (user + system) / 10 / elapsedMs, rssMib: process.memoryUsage().rss / MIB };
}

/** Returns the CPU time of all threads until the node knows a number of others, in ms. */
async function startCpu(others = 1) {
  await joined?.(others);
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Starts to measure the pauses of the event loop. This takes CPU time, so `idle` does not. */
function watchPauses(resolution) {
  let lastMs = performance.now();
  longestMs = 0;
  return setInterval(() => {
    longestMs = Math.max(longestMs, performance.now() - lastMs - resolution);
    lastMs = performance.now();
  }, resolution);
}

/** Returns the longest pause of the event loop during a time, in ms. */
async function pause(durationMs) {
  const timer = watchPauses(PAUSE_RESOLUTION_MS);
  await new Promise((resolve) => setTimeout(resolve, durationMs));
  clearInterval(timer);
  return longestMs;
}

/** Starts further nodes in this process, one after the other. Each subscribes to the stream. */
async function addClients(count, isListening) {
  const { Network, stream } = await import('mosaik');
  const listen = isListening ? ['/ip4/127.0.0.1/tcp/0'] : [];
  for (let index = 0; index < count; index++) {
    const node = await Network.create('bench', { listen, bootstrap: [bootstrap] });
    await node.streams.consumer(stream('idle')).when().subscribed();
    await new Promise((resolve) => setTimeout(resolve, CLIENT_INTERVAL_MS));
  }
}

/** Blocks each further turn of the event loop, without taking a core from other processes. */
function blockTurns(durationMs) {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
  setImmediate(blockTurns, durationMs);
}

const requests = {
  idle,
  startCpu,
  pause,
  addClients,
  blockTurns,
  share: () => share?.(),
  produce: () => produce(),
};
const [system, bootstrap = '', watch] = process.argv.slice(2);
process.on('disconnect', () => process.exit(0));
process.on('message', async ({ what, numbers }) =>
  process.send?.({
    result: await requests[what](...numbers),
    pauseMs: system === 'ours' ? longestMs : 0,
  }),
);
process.send?.(await start[system](bootstrap), undefined, undefined, (error) => {
  // The parent may have ended before this process was ready.
  if (error !== null) process.exit(0);
});
