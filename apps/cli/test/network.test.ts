import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { Network, parseInvite } from 'mosaik';
import { describe, expect, it } from 'vitest';
import { type Running, Terminal } from './support/terminal.ts';

/** Starts a bootstrap node. Further commands in the same terminal can find it. */
async function network(
  name: string,
  ...flags: readonly string[]
): Promise<{ terminal: Terminal; bootstrap: Running }> {
  const terminal = new Terminal();
  terminal.env = { MOSAIK_NETWORK: name, MOSAIK_PRESET: 'local', MOSAIK_LISTEN: '127.0.0.1:0' };
  const bootstrap = terminal.start(['bootstrap', '--json', '--tag', 'seed', ...flags]);
  await bootstrap.until('stdout', '\n');
  const { addresses } = JSON.parse(bootstrap.stdout) as { addresses: string[] };
  terminal.env['MOSAIK_BOOTSTRAP'] = addresses[0] ?? '';
  return { terminal, bootstrap };
}

async function end(terminal: Terminal, ...running: readonly Running[]): Promise<void> {
  for (const one of running) one.interrupt();
  expect(await Promise.all(running.map(({ code }) => code))).toEqual(running.map(() => 0));
  terminal[Symbol.dispose]();
}

describe('keygen', () => {
  it('writes a key that only its owner can read, never prints it, and overwrites no file', async () => {
    using terminal = new Terminal();
    const made = await terminal.run(['keygen', 'node.key', '--json']);
    const path = join(terminal.folder, 'node.key');
    const key = readFileSync(path, 'utf8').trim();
    expect(key).toMatch(/^[0-9a-f]{64}$/);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(JSON.parse(made.stdout)).toEqual({ file: path, peerId: expect.stringMatching(/^[0-9a-f]{64}$/) });
    expect(made.stdout + made.stderr).not.toContain(key);
    expect((await terminal.run(['keygen', 'node.key'])).code).toBe(1);
    expect(readFileSync(path, 'utf8').trim()).toBe(key);
    chmodSync(path, 0o644);
    expect((await terminal.run(['keygen', 'node.key', '--force'])).code).toBe(0);
    expect(readFileSync(path, 'utf8').trim()).not.toBe(key);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });
});

describe('an invite', () => {
  it('is written by the first node, and required to join', async () => {
    const { terminal, bootstrap } = await network('cli invite');
    const { invite, isOpen } = JSON.parse(bootstrap.stdout) as { invite: string; isOpen: boolean };
    expect([invite, isOpen]).toEqual([join(terminal.folder, 'cli-invite.invite'), false]);
    expect(statSync(invite).mode & 0o777).toBe(0o600);
    const text = readFileSync(invite, 'utf8').trim();
    expect(bootstrap.stdout + bootstrap.stderr).not.toContain(text);

    using elsewhere = new Terminal();
    elsewhere.env = { MOSAIK_LISTEN: '127.0.0.1:0' };
    writeFileSync(join(elsewhere.folder, 'copy'), text, { mode: 0o600 });
    const joined = await elsewhere.run(['peers', '--invite', 'copy', '--json']);
    expect(JSON.parse(joined.stdout)).toMatchObject([{ tags: ['seed'] }]);
    const address = terminal.env['MOSAIK_BOOTSTRAP'] as string;
    const refused = await elsewhere.run(['peers', '-n', 'cli invite', '-b', address]);
    expect(refused.stderr).toContain('or has another secret');
    expect(refused.code).toBe(1);
    await end(terminal, bootstrap);
  });

  it('contains the announced addresses of a bootstrap node behind a router', async () => {
    const announced = ['192.0.2.7:5000', '10.0.0.5:4747'];
    const { terminal, bootstrap } = await network('nat', ...announced.flatMap((one) => ['--announce', one]));
    const invite = parseInvite(readFileSync(join(terminal.folder, 'nat.invite'), 'utf8').trim());
    expect(invite.addresses).toEqual(['/ip4/192.0.2.7/tcp/5000', '/ip4/10.0.0.5/tcp/4747']);
    await end(terminal, bootstrap);
  });

  it('gets a new secret in two steps, between which both are accepted', async () => {
    const { terminal, bootstrap } = await network('cli rotate');
    const file = 'cli-rotate.invite';
    const peers = async (): Promise<number> => (await terminal.run(['peers', '--json'])).code;
    expect((await terminal.run(['rotate-secret', file, '--finish'])).stderr).toContain('nothing to finish');
    const begun = await terminal.run(['rotate-secret', file]);
    expect(begun.stdout).toContain('a new secret, and the old one');
    expect((await terminal.run(['rotate-secret', file])).code).toBe(1);
    expect(await peers()).toBe(0);
    expect((await terminal.run(['rotate-secret', file, '--finish'])).code).toBe(0);
    expect(statSync(join(terminal.folder, file)).mode & 0o777).toBe(0o600);
    // The running node still has only the old secret.
    expect(await peers()).toBe(1);
    await end(terminal, bootstrap);
  });

  it('is not needed in an open network, which is reported as such', async () => {
    const { terminal, bootstrap } = await network('cli open', '--open');
    expect(JSON.parse(bootstrap.stdout)).toMatchObject({ isOpen: true });
    const doctor = await terminal.run(['doctor']);
    expect(doctor.stdout).toContain('the network is open: anyone who reaches a port can join');
    expect(doctor.code).toBe(0);
    const beyond = await terminal.run(['peers', '-b', '10.0.0.1:4747']);
    expect(beyond.stderr).toContain('10.0.0.1/tcp/4747 reaches beyond this machine');
    expect(beyond.code).toBe(2);
    await end(terminal, bootstrap);
  });
});

describe('a network on the command line', () => {
  it('peers lists the nodes, doctor finds no problem, and another network sees no node', {
    tags: 'slow',
  }, async () => {
    const { terminal, bootstrap } = await network('cli look');
    const listed = await terminal.run(['peers', '--json']);
    expect(JSON.parse(listed.stdout)).toMatchObject([{ tags: ['seed'], streams: [], groups: [] }]);
    expect((await terminal.run(['peers', '--with-tag', 'other', '--json'])).stdout).toBe('[]\n');
    expect((await terminal.run(['peers'])).stdout).toContain('seed');

    const well = await terminal.run(['doctor', '--json']);
    expect(JSON.parse(well.stdout)).toMatchObject({ isWell: true });
    const missing = await terminal.run(['doctor', '--stream', 'nope']);
    expect(missing.stdout).toContain('WRONG stream     no node produces "nope"');
    expect(missing.code).toBe(1);
    const { peer } = JSON.parse(listed.stdout)[0] as { peer: string };
    const one = await terminal.run(['doctor', peer.slice(0, 8), '--with-tag', 'seed']);
    expect(one.stdout).toMatch(/transport .* answers/);
    expect(one.code).toBe(0);
    expect((await terminal.run(['doctor', 'ffffffff'])).code).toBe(1);

    const other = await terminal.run(['peers', '-n', 'another']);
    expect(other.stderr).toContain('it belongs to another network than "another"');
    expect(other.code).toBe(1);
    await end(terminal, bootstrap);
  });

  it('doctor reports a node that announces a wrong address', async () => {
    const { terminal, bootstrap } = await network('cli wrong address');
    const invite = readFileSync(join(terminal.folder, 'cli-wrong-address.invite'), 'utf8');
    const listen = ['127.0.0.1:0'];
    await using node = await Network.create(invite, { listen, transport: { announce: ['127.0.0.1:9'] } });
    await node.when().joined();
    const { code, stdout } = await terminal.run(['doctor']);
    expect(stdout).toMatch(/WRONG transport .*127\.0\.0\.1.*9/);
    expect(code).toBe(1);
    await end(terminal, bootstrap);
  });

  it('find shows what finders return, and which nodes answer there', async () => {
    const { terminal, bootstrap } = await network('cli find');
    const port = /tcp\/(\d+)/.exec(bootstrap.stdout)?.[1];
    const finders = [port, 1].flatMap((one) => ['--find', `dns:127.0.0.1:${one}`]);
    const found = await terminal.run(['find', '--json', ...finders]);
    expect(JSON.parse(found.stdout)).toMatchObject([
      { address: `127.0.0.1:${port}`, peer: expect.any(String) },
      { address: '127.0.0.1:1', problem: expect.stringContaining('no node answers') },
    ]);
    expect(found.code).toBe(0);
    expect((await terminal.run(['find', '--find', 'dns:127.0.0.1:1'])).code).toBe(1);
    await end(terminal, bootstrap);
  });

  it('peers --watch prints joins and departures', async () => {
    const { terminal, bootstrap } = await network('cli watch');
    const watching = terminal.start(['peers', '--watch', '--json', '--with-tag', 'guest']);
    await watching.until('stdout', '[]\n');
    const guest = terminal.start(['sub', 'nothing', '--tag', 'guest']);
    await watching.until('stdout', '"event":"discovered"');
    guest.interrupt();
    expect(await guest.code).toBe(0);
    await watching.until('stdout', '"event":"departed","reason":"left"');
    await end(terminal, watching, bootstrap);
  });

  it('pub sends each line once and in order to all subscribers, and streams and top show it', async () => {
    const { terminal, bootstrap } = await network('cli pub');
    const subscribers = [1, 2].map(() => terminal.start(['sub', 'log', '--until-end']));
    const lines = Array.from({ length: 2_000 }, (_, index) => `line ${index} ü`);
    let release: () => void = () => {};
    const shown = new Promise<void>((resolve) => {
      release = resolve;
    });
    async function* input(): AsyncGenerator<Buffer> {
      yield Buffer.from(`${lines.slice(0, 1_000).join('\n')}\n`);
      await shown;
      yield Buffer.from(lines.slice(1_000).join('\n'));
    }
    const publishing = terminal.start(['pub', 'log', '--consumers', '2', '--json'], Readable.from(input()));
    for (const subscriber of subscribers) await subscriber.until('stdout', 'line 999 ü\n');

    const streams = JSON.parse((await terminal.run(['streams', '--json'])).stdout) as object[];
    expect(streams).toMatchObject([{ name: 'log', edges: [{ datums: 1_000 }, { datums: 1_000 }] }]);
    const top = await terminal.run(['top', '--once', '--interval', '0.1']);
    expect(top.stdout).toMatch(/STREAMS\n {2}log\n {4}\w+ ──▶ \w+ {2}0\/s 0 B\/s, 1,000 in total/);
    const doctor = await terminal.run(['doctor', '--stream', 'log']);
    expect(doctor.stdout).toContain('online: 2 consumers subscribed');
    expect(doctor.code).toBe(0);
    const ui = terminal.start(['ui', '--json']);
    await ui.until('stdout', '\n');
    const { url } = JSON.parse(ui.stdout) as { url: string };
    expect(await (await fetch(`${url}info`)).json()).toMatchObject({ network: 'cli pub', mayChange: false });
    ui.interrupt();
    expect(await ui.code).toBe(0);

    release();
    expect(await publishing.code).toBe(0);
    expect(JSON.parse(publishing.stdout)).toMatchObject({
      lines: 2_000,
      consumers: 2,
      undelivered: 0,
      skipped: 0,
    });
    for (const subscriber of subscribers) {
      expect(await subscriber.code).toBe(0);
      expect(subscriber.stdout).toBe(`${lines.join('\n')}\n`);
    }
    await end(terminal, bootstrap);
  });

  it('pub reports a malformed line by number, skips it, and ends with an exit code for it', async () => {
    const { terminal, bootstrap } = await network('cli ndjson');
    const cheap = terminal.start([
      'sub',
      'trades',
      '--where',
      '{"price":{"$lt":10}}',
      '--count',
      '2',
      '--json',
    ]);
    const input = '{"price":5}\n{"price":\n\n{"price":50}\n{"price":7}\n';
    const { code, stderr } = await terminal.run(
      ['pub', 'trades', '--ndjson'],
      Readable.from([Buffer.from(input)]),
    );
    expect(stderr).toContain('skipped line 2');
    expect(code).toBe(5);
    expect(await cheap.code).toBe(0);
    const data = cheap.stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as object);
    expect(data).toMatchObject([
      { sequence: 0, datum: { price: 5 } },
      { sequence: 2, datum: { price: 7 } },
    ]);
    await end(terminal, bootstrap);
  });

  it('pub --retain serves late subscribers, mirror copies the stream, and sub --from reads it from both', {
    tags: 'slow',
  }, async () => {
    const { terminal, bootstrap } = await network('cli keep');
    const input = Readable.from([Buffer.from('a\nb\nc\n')]);
    const publishing = terminal.start(['pub', 'log', '--retain', 'log.db', '--stay'], input);
    await publishing.until('stderr', 'all 3 lines are stored');
    const all = await terminal.run(['sub', 'log', '--from', 'start', '--until-end']);
    expect(all).toMatchObject({ code: 0, stdout: 'a\nb\nc\n' });
    const unknown = await terminal.run(['sub', 'other', '--from', 'start', '--until-end', '--timeout', '1']);
    expect(unknown).toMatchObject({ code: 3, stderr: expect.stringContaining('retain the stream') });
    const copying = terminal.start(['mirror', 'log', 'copy.db']);
    const reading = terminal.start(['sub', 'log', '--from', '1', '--json']);
    await reading.until('stdout', '"caughtUp"');
    expect(reading.stdout).toContain('"offset":1');
    expect(reading.stdout).not.toContain('"datum":"a"');
    await end(terminal, reading, copying, publishing, bootstrap);
  });

  it('pub waits for a consumer although its input is empty, so that sub --until-end ends', async () => {
    const { terminal, bootstrap } = await network('cli empty');
    const results = await Promise.all([
      terminal.run(['pub', 'log']),
      terminal.run(['sub', 'log', '--until-end']),
    ]);
    expect(results).toMatchObject([{ code: 0 }, { code: 0, stdout: '' }]);
    await end(terminal, bootstrap);
  });

  it('doctor prints the reason of a predicate that refuses a consumer', { tags: 'slow' }, async () => {
    const { terminal, bootstrap } = await network('cli doctor');
    const subscribing = terminal.start(['sub', 'log', '--with-tag', 'gold']);
    const publishing = terminal.start(['pub', 'log', '--tag', 'lead'], new PassThrough());
    // Both nodes know each other, and report why they are not connected.
    await publishing.until('stderr', 'none subscribed');
    await subscribing.until('stderr', 'subscribeIf');
    const { code, stdout } = await terminal.run(['doctor', '--stream', 'log', '--with-tag', 'gold']);
    expect(stdout).toMatch(/WRONG consumer {3}\w+ consumes log, .*subscribeIf/);
    expect(stdout).toMatch(
      /WRONG producer {3}\w+ produces log, offline: needs at least 1 consumer, none subscribed/,
    );
    expect(stdout).toContain('none of the inspected nodes has the tag gold');
    expect(code).toBe(1);
    publishing.interrupt();
    expect(await publishing.code).toBe(130);
    await end(terminal, subscribing, bootstrap);
  });

  it('sub ends with 130 if it is interrupted before its --count', async () => {
    const { terminal, bootstrap } = await network('cli interrupt sub');
    const subscribing = terminal.start(['sub', 'log', '--count', '2']);
    await terminal.run(['pub', 'log'], Readable.from([Buffer.from('a\n')]));
    await subscribing.until('stdout', 'a\n');
    subscribing.interrupt();
    expect(await subscribing.code).toBe(130);
    await end(terminal, bootstrap);
  });

  it('an interrupted pub ends with 130, and prints how much it has sent', async () => {
    const { terminal, bootstrap } = await network('cli interrupt');
    const publishing = terminal.start(['pub', 'log', '--json'], Readable.from([Buffer.from('a\n')]));
    await publishing.until('stderr', 'waiting, offline: needs at least 1 consumer, none subscribed');
    publishing.interrupt();
    expect(await publishing.code).toBe(130);
    expect(JSON.parse(publishing.stdout)).toMatchObject({ lines: 0 });
    await end(terminal, bootstrap);
  });
});

describe('a map on the command line', () => {
  it('can be written, read, listed, watched and deleted by everyone who has its key', {
    tags: 'slow',
  }, async () => {
    const { terminal, bootstrap } = await network('cli kv');
    await terminal.run(['keygen', 'map.key']);
    const key = ['--write-key', 'map.key'];
    expect(await terminal.run(['kv', 'get', 'colour'])).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('no node has "default" open'),
    });
    const members = [1, 2, 3].map(() => terminal.start(['kv', 'serve', '--founders', '3', ...key]));
    for (const member of members) await member.until('stderr', 'in term');

    const put = await terminal.run(['kv', 'put', 'colour', 'green', ...key]);
    expect(put).toMatchObject({ code: 0, stdout: '', stderr: '' });
    expect(await terminal.run(['kv', 'get', 'colour', ...key])).toMatchObject({ code: 0, stdout: 'green\n' });
    expect((await terminal.run(['map', 'get', 'default', 'colour', ...key])).stdout).toBe('green\n');

    const watching = terminal.start(['kv', 'watch', ...key]);
    await watching.until('stderr', 'watching default');
    expect((await terminal.run(['kv', 'put', 'count', '{"n":1}', '--parse', ...key])).code).toBe(0);
    expect((await terminal.run(['kv', 'put', 'other', '1', ...key])).code).toBe(0);
    expect((await terminal.run(['kv', 'list', ...key])).stdout).toBe(
      'colour\tgreen\ncount\t{"n":1}\nother\t1\n',
    );
    expect((await terminal.run(['kv', 'delete', 'colour', ...key])).code).toBe(0);
    expect((await terminal.run(['kv', 'delete', 'colour', ...key])).code).toBe(3);
    expect((await terminal.run(['kv', 'get', 'colour', ...key])).code).toBe(3);
    await watching.until('stdout', 'delete\tkey=colour\tbefore=green\n');
    expect(watching.stdout).toContain('set\tkey=count\tafter={"n":1}\n');

    for (const words of [
      ['get', 'count'],
      ['put', 'count', '2'],
    ]) {
      const refused = await terminal.run(['kv', ...words]);
      expect(refused.stderr).toContain('with another key');
      expect(refused.code).toBe(1);
    }
    const groups = JSON.parse((await terminal.run(['groups', '--json'])).stdout) as { members: object[] }[];
    expect(groups[0]).toMatchObject({ name: 'map/default', term: expect.any(Number) });
    await end(terminal, watching, ...members, bootstrap);
  });

  it('is stored in a file and survives a restart of all its members', { tags: 'slow' }, async () => {
    const { terminal, bootstrap } = await network('cli kv file');
    await terminal.run(['keygen', 'node.key']);
    const serve = ['kv', 'serve', '--file', 'map.db', '--key', 'node.key'];
    const first = terminal.start(serve);
    await first.until('stderr', 'in term');
    expect((await terminal.run(['kv', 'put', 'colour', 'green'])).code).toBe(0);
    first.interrupt();
    expect(await first.code).toBe(0);
    const second = terminal.start(serve);
    await second.until('stdout', '(fsync)');
    await second.until('stderr', 'in term');
    expect(await terminal.run(['kv', 'get', 'colour'])).toMatchObject({ code: 0, stdout: 'green\n' });
    second.interrupt();
    expect(await second.code).toBe(0);
    // No other member has a leader, so the log stays in its place, and the problem is reported.
    writeFileSync(join(terminal.folder, 'map.db'), 'x'.repeat(64), { flag: 'r+' });
    const third = terminal.start(serve);
    await third.until('stderr', 'damaged: file is not a database; it is kept until');
    await end(terminal, third, bootstrap);
  });
});
