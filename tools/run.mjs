// Entry point of every `npm run …` and `npm test`. It sets up the workspace if necessary, and then runs the task.
// It has no dependencies and uses only syntax that an old Node can parse, so that it can report what is missing.

const oldestMajor = 16;
const major = Number(process.versions.node.split('.')[0]);

if (major < oldestMajor) {
  console.error(
    `mosaik: Node ${process.versions.node} cannot set the workspace up; install Node 26 or newer.`,
  );
  process.exitCode = 1;
} else {
  // Not a top-level await, as an old Node cannot parse it. main() reports its own failures.
  void import('./setup/main.mjs').then((setup) => setup.main(process.argv.slice(2)));
}
