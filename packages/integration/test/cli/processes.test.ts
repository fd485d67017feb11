import { createHash } from 'node:crypto';
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { isLongSimulation } from '@mosaik/testing/seeds';
import { expect, it } from 'vitest';
import { CliNetwork, type CliProcess, textOf } from '../support/cli.ts';
import { until, untilStill, within } from '../support/wait.ts';

const LINES = isLongSimulation ? 1_000_000 : 100_000;
const CHUNK_LINES = 1_000;

/** Like those of a web server. */
function line(index: number): string {
  return `127.0.0.1 - - [22/Nov/2026] "GET /item/${index} HTTP/1.1" 200 ${(index * 7_919) % 100_003}\n`;
}

/** Writes lines as fast as they are accepted. Returns their hash. */
async function writeLines(input: Writable, count: number): Promise<string> {
  const hash = createHash('sha256');
  for (let from = 0; from < count; from += CHUNK_LINES) {
    const length = Math.min(CHUNK_LINES, count - from);
    const text = Array.from({ length }, (_, index) => line(from + index)).join('');
    hash.update(text);
    if (!input.write(text)) await once(input, 'drain');
  }
  input.end();
  return hash.digest('hex');
}

async function hashOf({ stdout }: CliProcess): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of stdout) hash.update(chunk as Buffer);
  return hash.digest('hex');
}

// Started alone, because a command that waits longer for a producer reports it.
it(`pub delivers ${LINES} lines of a pipe to two others, once and in order`, {
  tags: 'slow',
  timeout: 180_000,
}, async () => {
  await using network = new CliNetwork('lines');
  await network.bootstrap();
  const subscribers = [1, 2].map(() => network.start('sub', 'access-log', '--until-end', '--quiet'));
  const hashes = subscribers.map(hashOf);
  const publishing = network.start('pub', 'access-log', '--consumers', '2', '--json');
  const report = textOf(publishing);
  const sent = await within('all lines are taken', 120_000, writeLines(publishing.stdin, LINES));
  expect(await within('pub has ended', 60_000, publishing.code)).toBe(0);
  expect(await within('both have read all', 60_000, Promise.all(hashes))).toEqual([sent, sent]);
  for (const { code, stderr } of subscribers)
    expect({ code: await code, stderr }).toEqual({ code: 0, stderr: '' });
  const summary = JSON.parse(await report) as { lines: number; seconds: number };
  expect(summary).toMatchObject({ lines: LINES, undelivered: 0, skipped: 0, dropped: 0 });
  console.log(`${LINES} lines to two in ${summary.seconds.toFixed(2)} s`);
});

it.concurrent('the pipe slows down with a slow consumer, and no line is lost', { tags: 'slow' }, async () => {
  await using network = new CliNetwork('slow');
  await network.bootstrap();
  const count = 200_000;
  const slow = network.start('sub', 'access-log', '--until-end');
  const publishing = network.start('pub', 'access-log');
  let written = 0;
  const { stdin } = publishing;
  const write = stdin.write.bind(stdin);
  stdin.write = ((text: string) => {
    written += text.length;
    return write(text);
  }) as typeof stdin.write;
  const sending = writeLines(stdin, count);
  // Its output is not read, so the pipe becomes full and blocks the writer.
  await until('some of it has gone', 20_000, () => written > 1_000_000);
  const taken = await untilStill('what the pipe took', 1_500, async () => written);
  const total = Array.from({ length: count }, (_, index) => line(index).length).reduce(
    (sum, length) => sum + length,
  );
  expect(taken).toBeLessThan(total);
  const hash = hashOf(slow);
  expect(await hash).toBe(await sending);
  expect(await publishing.code).toBe(0);
  expect(await slow.code).toBe(0);
});

it.runIf(isLongSimulation).concurrent(
  'with --drop-slow a slow consumer is dropped with a message, and receives a gap',
  async () => {
    await using network = new CliNetwork('drop');
    await network.bootstrap();
    const steady = network.start('sub', 'access-log', '--until-end');
    const slow = network.start('sub', 'access-log');
    const received = hashOf(steady);
    const publishing = network.start('pub', 'access-log', '--consumers', '2', '--drop-slow');
    const sending = writeLines(publishing.stdin, 400_000);
    await publishing.untilStderr('a consumer was disconnected because it was too slow');
    slow.stdout.resume();
    await slow.untilStderr('missing data from');
    expect(await received).toBe(await sending);
    expect(await publishing.code).toBe(0);
    slow.signal('SIGINT');
    expect(await slow.code).toBe(5);
  },
);

it.concurrent('sub --until-end reports a producer that was killed', { tags: 'slow' }, async () => {
  await using network = new CliNetwork('crash');
  await network.bootstrap();
  const reading = network.start('sub', 'access-log', '--until-end');
  const publishing = network.start('pub', 'access-log');
  publishing.stdin.write(line(0));
  await once(reading.stdout, 'data');
  publishing.signal('SIGKILL');
  expect(await within('it has ended', 30_000, reading.code)).toBe(5);
  expect(reading.stderr).toContain('has disappeared before its end was received');
});

it.concurrent('sub --from start --until-end ends when the only replica was killed', {
  tags: 'slow',
}, async () => {
  await using network = new CliNetwork('lost replica');
  await network.bootstrap();
  const publishing = network.start('pub', 'access-log', '--retain', 'memory', '--stay');
  publishing.stdin.end(`${'x'.repeat(100_000)}\n`.repeat(300));
  await publishing.untilStderr('lines are stored');
  const reading = network.start('sub', 'access-log', '--from', 'start', '--until-end', '--timeout', '4');
  await once(reading.stdout, 'readable');
  publishing.signal('SIGKILL');
  reading.stdout.resume();
  expect(await within('it has ended', 30_000, reading.code)).toBe(4);
  expect(reading.stderr).toContain('the end of the retained data was not reached');
});

it.concurrent('Ctrl-C ends every running command cleanly and at once', { tags: 'slow' }, async () => {
  await using network = new CliNetwork('interrupt');
  const node = await network.bootstrap();
  const subscribing = network.start('sub', 'nothing', '--tag', 'sub');
  const serving = network.start('kv', 'serve');
  await serving.untilStderr('in term');
  const watching = network.start('peers', '--watch', '--json', '--with-tag', 'sub');
  let seen = '';
  watching.stdout.setEncoding('utf8').on('data', (text: string) => {
    seen += text;
  });
  await until('it is listed', 10_000, () => seen.includes('"tags":["sub"]'));
  subscribing.signal('SIGINT');
  serving.signal('SIGINT');
  for (const { code } of [subscribing, serving]) expect(await within('it has ended', 5_000, code)).toBe(0);
  // By a goodbye, not because of a detected failure.
  await until('it is seen to leave', 5_000, () => seen.includes('"event":"departed","reason":"left"'));
  watching.signal('SIGINT');
  node.signal('SIGINT');
  expect(await within('they have ended', 5_000, Promise.all([watching.code, node.code]))).toEqual([0, 0]);
});

it.concurrent('a command ends without an error when the reader of its output closes the pipe', {
  tags: 'slow',
}, async () => {
  await using network = new CliNetwork('head');
  await network.bootstrap();
  const reading = network.start('sub', 'access-log');
  const publishing = network.start('pub', 'access-log');
  // Interrupted before it has read everything.
  const sending = writeLines(publishing.stdin, 50_000).catch(() => {});
  await once(reading.stdout, 'data');
  reading.stdout.destroy();
  expect(await within('it has ended', 10_000, reading.code)).toBe(0);
  // A slow start is reported there.
  expect(reading.stderr).not.toMatch(/error|EPIPE/i);
  publishing.signal('SIGINT');
  await publishing.code;
  await sending;
});

it.concurrent('a map works after the leading member is killed, and keeps acknowledged writes', {
  tags: 'slow',
}, async () => {
  await using network = new CliNetwork('map');
  await network.bootstrap();
  const members = [1, 2, 3].map(() => network.start('kv', 'serve', '--founders', '3'));
  for (const member of members) await member.untilStderr('in term');
  expect(await network.start('kv', 'put', 'colour', 'green').code).toBe(0);
  const groups = JSON.parse(await textOf(network.start('groups', '--json'))) as { leader: string }[];
  const leader = members.find(({ stdout }) =>
    stdout
      .read()
      ?.toString()
      .includes(`as ${groups[0]?.leader.slice(0, 10)}`),
  );
  expect(leader).toBeDefined();
  leader?.signal('SIGKILL');
  const put = network.start('kv', 'put', 'count', '1');
  expect({ code: await put.code, stderr: put.stderr }).toMatchObject({ code: 0 });
  const get = network.start('kv', 'list');
  expect(await textOf(get)).toBe('colour\tgreen\ncount\t1\n');
});
