import childProcess from 'node:child_process';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import dgram from 'node:dgram';
import { lookup } from 'node:dns/promises';
import fs, { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import http from 'node:http';
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { hostname } from 'node:os';
import process, { hrtime, nextTick } from 'node:process';
import { setImmediate as soon } from 'node:timers';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { MachineApplier } from '../src/applier/machine-applier.ts';
import { machine } from '../src/define.ts';
import { NondeterminismError } from '../src/errors.ts';
import { createGuard } from '../src/guard.ts';
import { Counter } from '../src/index.ts';
import { commandEntry, open, run } from './support.ts';

/** A machine that runs a function when it applies an entry. */
function applying(use: () => unknown) {
  const odd = machine({
    signature: 'odd/1',
    initial: () => ({}),
    apply: (_state: object, _command: null, context) => {
      use();
      return context.now;
    },
  });
  const applier = new MachineApplier({ machine: odd, guard: true });
  const apply = () => applier.apply([commandEntry(1, [open(), run(1, 1, [null])], 0)]);
  return { applier, apply };
}

it('the determinism guard refuses Temporal.Now on platforms that have it', () => {
  const Temporal = { Now: { instant: () => 1 } };
  vi.stubGlobal('Temporal', Temporal);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(applying(() => Temporal.Now.instant()).apply).toThrow('Temporal.Now');
  expect(Temporal.Now.instant()).toBe(1);
});

describe('the determinism guard', () => {
  const uses: readonly (readonly [what: string, use: () => unknown])[] = [
    ['Date.now()', () => Date.now()],
    ['new Date()', () => new Date()],
    ['Date()', () => Date()],
    ['performance.now()', () => performance.now()],
    ['performance.timeOrigin', () => performance.timeOrigin],
    ['process.hrtime()', () => hrtime()],
    ['process.hrtime.bigint()', () => process.hrtime.bigint()],
    ['process.uptime()', () => process.uptime()],
    ['Math.random()', () => Math.random()],
    ['crypto.getRandomValues()', () => crypto.getRandomValues(new Uint8Array(1))],
    ['crypto.randomUUID()', () => crypto.randomUUID()],
    ['crypto.randomBytes()', () => randomBytes(1)],
    ['crypto.generateKeyPairSync()', () => generateKeyPairSync('ed25519')],
    ['setTimeout()', () => setTimeout(() => {}, 0)],
    ['setInterval()', () => setInterval(() => {}, 9)],
    ['setImmediate()', () => setImmediate(() => {})],
    ['timers.setImmediate()', () => soon(() => {})],
    ['queueMicrotask()', () => queueMicrotask(() => {})],
    ['process.nextTick()', () => nextTick(() => {})],
    ['Promise.then()', () => void Promise.resolve(1).finally(() => {})],
    ['AbortSignal.timeout()', () => AbortSignal.timeout(1)],
    ['fetch()', () => fetch('http://127.0.0.1:1/')],
    ['BroadcastChannel', () => new BroadcastChannel('a')],
    ['fs.readFileSync()', () => readFileSync('/')],
    ['fs.existsSync()', () => fs.existsSync('/')],
    ['fs/promises.readFile()', () => readFile('/')],
    ['net.connect()', () => connect(1, '127.0.0.1')],
    ['http.get()', () => http.get('http://127.0.0.1:1/')],
    ['dgram.createSocket()', () => dgram.createSocket('udp4')],
    ['dns/promises.lookup()', () => lookup('localhost')],
    ['child_process.execSync()', () => childProcess.execSync('true')],
    ['worker_threads.Worker()', () => new Worker('', { eval: true })],
    ['os.hostname()', () => hostname()],
  ];

  it.each(uses)('finds %s, also when the machine catches it', (what, use) => {
    const caught = (): void => {
      try {
        use();
      } catch {
        // Like a library that can do without it.
      }
    };
    for (const act of [use, caught]) {
      expect(applying(act).apply).toThrow(NondeterminismError);
      expect(applying(act).apply).toThrow(`${what} inside apply differs between members: `);
    }
  });

  it('detects a promise as a result', () => {
    const later = machine({
      signature: 'later/1',
      initial: () => ({}),
      apply: async (_state: object, _command: null) => 1,
    });
    const applier = new MachineApplier({ machine: later, guard: true });
    expect(() => applier.apply([commandEntry(1, [open(), run(1, 1, [null])])])).toThrow(
      /a promise inside apply/,
    );
  });

  it('allows the internals of console output', () => {
    const lines: string[] = [];
    const write = vi.spyOn(process.stdout, 'write').mockImplementation((line) => {
      // Like streams: a tick for the callback, and a file descriptor if it is no terminal.
      nextTick(() => {});
      fs.existsSync('/');
      lines.push(`${Math.random() < 1} ${line}`);
      return true;
    });
    const { Console } = createRequire(import.meta.url)('node:console') as typeof import('node:console');
    const { log } = new Console(process.stdout, process.stdout);
    try {
      const { apply } = applying(() => log('applied'));
      apply();
    } finally {
      write.mockRestore();
    }
    expect(lines).toEqual(['true applied\n']);
  });

  it('does not affect code outside of apply', async () => {
    const globals = () => [
      Date,
      Date.now,
      Math.random,
      setTimeout,
      performance.now,
      fetch,
      Promise.prototype.then,
    ];
    const before = globals();
    applying(() => {}).apply();
    expect(globals()).toEqual(before);
    expect(Object.hasOwn(performance, 'now')).toBe(false);
    expect(Object.hasOwn(performance, 'timeOrigin')).toBe(false);
    expect(Date.now()).toBeGreaterThan(0);
    expect(process.hrtime.bigint()).toBeGreaterThan(0n);
    const file = import.meta.filename;
    expect(readFileSync(file, 'utf8')).toBe(await readFile(file, 'utf8'));
    expect(readFileSync.name).toBe('readFileSync');
    expect(await promisify(fs.exists)(file)).toBe(true);
    expect(fs.realpathSync.native(file)).toBe(file);
    const worker = new Worker('', { eval: true });
    expect(worker).toBeInstanceOf(Worker);
    await worker.terminate();
  });

  it('finds and restores a clock that fake timers have replaced', () => {
    applying(() => {}).apply();
    vi.useFakeTimers({ now: 7 });
    onTestFinished(() => void vi.useRealTimers());
    expect(applying(() => Date.now()).apply).toThrow(NondeterminismError);
    expect(applying(() => performance.now()).apply).toThrow(NondeterminismError);
    expect(Date.now()).toBe(7);
  });

  it('finds and restores a global that has only a getter', () => {
    const request = (): void => {};
    const descriptor = { configurable: true, get: () => request };
    Object.defineProperty(globalThis, 'requestAnimationFrame', descriptor);
    onTestFinished(() => void Reflect.deleteProperty(globalThis, 'requestAnimationFrame'));
    const { apply } = applying(() => Reflect.get(globalThis, 'requestAnimationFrame')());
    expect(apply).toThrow('requestAnimationFrame() inside apply');
    expect(Object.getOwnPropertyDescriptor(globalThis, 'requestAnimationFrame')).toMatchObject(descriptor);
  });

  it('replaces no global if reading one of them throws', () => {
    const get = (): never => {
      throw new Error('not supported');
    };
    const before = Math.random;
    Object.defineProperty(globalThis, 'Worker', { configurable: true, get });
    onTestFinished(() => void Reflect.deleteProperty(globalThis, 'Worker'));
    expect(() => createGuard().around(() => {})).toThrow('not supported');
    expect(Math.random).toBe(before);
  });

  it('allows everything that is equal on all members', () => {
    const dates = machine({
      signature: 'dates/1',
      initial: () => ({}),
      apply: (_state: object, _command: null, { now }) => new Date(now).toISOString(),
    });
    const applier = new MachineApplier({ machine: dates, guard: true });
    applier.apply([commandEntry(1, [open(), run(1, 1, [null])], 0)]);
    expect(applier.outcomeOf(1, 1)).toMatchObject({ result: '1970-01-01T00:00:00.000Z' });
  });

  it('is off by default', () => {
    const applier = new MachineApplier({ machine: Counter });
    applier.apply([commandEntry(1, [open()])]);
    let seen = 0;
    const clocked = machine({
      signature: 'clocked/1',
      initial: () => ({}),
      apply: (_state: object, _command: null) => {
        seen = Date.now();
        return 0;
      },
    });
    new MachineApplier({ machine: clocked }).apply([commandEntry(1, [open(), run(1, 1, [null])])]);
    expect(seen).toBeGreaterThan(0);
  });
});
