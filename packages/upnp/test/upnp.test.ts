import { Socket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Runtime, systemRuntime } from '@mosaik/primitives';
import { expect, it, onTestFinished, vi } from 'vitest';
import { upnp } from '../src/index.ts';

const SERVICE = 'urn:schemas-upnp-org:service:WANIPConnection:1';
const OPTIONS = { runtime: systemRuntime, signal: new AbortController().signal };

const isRemoval = (request: string): boolean => request.includes('<u:DeletePortMapping');

interface RouterOptions {
  /** Where the router accepts requests. */
  readonly control?: string;
  /** Returns the code of the error with which the router answers a request. */
  readonly refuse?: (request: string) => number | undefined;
  /** Returns a promise for which the answer to a request waits. */
  readonly delay?: (request: string) => Promise<void> | undefined;
  readonly externalAddress?: string;
  /** HTTP status of the description. */
  readonly status?: number;
  /** Services in the description before the one that forwards ports. */
  readonly services?: string;
  /** Called instead of sending the description. */
  readonly hang?: () => void;
}

/** Starts a router that forwards ports. Returns the address of its description, and the received requests. */
async function startRouter(options: RouterOptions = {}) {
  const { control = '/control', refuse, externalAddress = '192.0.2.7', status = 200 } = options;
  const requests: string[] = [];
  const server = createServer(async (message, answer) => {
    if (message.method === 'GET') {
      if (options.hang !== undefined) return options.hang();
      answer.statusCode = status;
      answer.end(
        `<root>${options.services ?? ''}<service><serviceType>${SERVICE}</serviceType><controlURL>${control}</controlURL></service></root>`,
      );
      return;
    }
    const body = (await message.setEncoding('utf8').toArray()).join('');
    requests.push(body);
    await options.delay?.(body);
    const code = refuse?.(body);
    if (code !== undefined) answer.statusCode = 500;
    answer.end(
      code === undefined
        ? `<NewExternalIPAddress>${externalAddress}</NewExternalIPAddress>`
        : `<errorCode>${code}</errorCode><errorDescription>no</errorDescription>`,
    );
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { router: `http://127.0.0.1:${port}/description.xml`, requests };
}

it('forwards a port to this machine for an hour, and removes the forwarding', async () => {
  const { router, requests } = await startRouter();
  const forwarder = upnp({ router });
  expect(await forwarder.forward(4747, OPTIONS)).toBe('192.0.2.7');
  expect(requests[0]).toContain('<NewInternalClient>127.0.0.1</NewInternalClient>');
  expect(requests[0]).toContain('<NewLeaseDuration>3600</NewLeaseDuration>');
  await forwarder.remove(4747, OPTIONS);
  expect(requests.at(-1)).toContain('<u:DeletePortMapping');
  expect(requests.at(-1)).toContain('<NewExternalPort>4747</NewExternalPort>');
});

it('forwards a port without a time limit if the router supports nothing else', async () => {
  const { router, requests } = await startRouter({
    refuse: (request) => (request.includes('>3600<') ? 725 : undefined),
  });
  await upnp({ router }).forward(4747, OPTIONS);
  expect(requests[1]).toContain('<NewLeaseDuration>0</NewLeaseDuration>');
});

it.each<[string, RouterOptions, string]>([
  ['that forwards the port to another machine', { refuse: () => 718 }, 'leads to another machine'],
  ['that does not permit it', { refuse: () => 606 }, 'the router has refused, with error 606: no'],
  ['whose requests would go to another host', { control: 'http://192.0.2.1/' }, 'cannot forward ports'],
  ['without an IP address', { externalAddress: 'x' }, 'no address on the internet'],
  ['that is not connected', { externalAddress: '0.0.0.0' }, 'no address on the internet'],
  ['whose URL for requests is too long', { control: `/${'x'.repeat(512)}` }, 'cannot forward ports'],
  ['whose description is missing', { status: 500 }, 'has answered with HTTP 500'],
  ['whose answer is too long', { externalAddress: 'x'.repeat(1e6) }, 'too long'],
])('fails at a router %s', async (_, options, problem) => {
  const { router } = await startRouter(options);
  await expect(upnp({ router }).forward(4747, OPTIONS)).rejects.toThrow(problem);
});

it('parses no URL of the services that cannot forward ports', async () => {
  const services = '<service><controlURL>/other</controlURL></service>'.repeat(1_000);
  const { router } = await startRouter({ services });
  using parse = vi.spyOn(URL, 'parse');
  expect(await upnp({ router }).forward(4747, OPTIONS)).toBe('192.0.2.7');
  expect(parse.mock.calls.filter(([url]) => url === '/other')).toHaveLength(0);
});

/** Answers each search from 127.0.0.1 with the addresses of descriptions. Returns options whose timers run only by `expire`. */
function answerSearches(locations: readonly string[]) {
  const send = vi.spyOn(Socket.prototype, 'send').mockImplementation(function (this: Socket) {
    for (const location of locations)
      this.emit('message', Buffer.from(`LOCATION: ${location}\r\n`), { address: '127.0.0.1' });
  });
  onTestFinished(() => send.mockRestore());
  const timers = new Set<() => void>();
  const runtime: Runtime = {
    ...systemRuntime,
    setTimer: (_, callback) => {
      timers.add(callback);
      return { cancel: () => void timers.delete(callback) };
    },
  };
  const expire = (): void => {
    for (const callback of [...timers]) callback();
  };
  return { options: { ...OPTIONS, runtime }, expire, send };
}

it.each<[string, RouterOptions]>([
  ['cannot forward ports', { status: 404 }],
  ['refuses', { refuse: () => 606 }],
  ['is not connected', { externalAddress: '0.0.0.0' }],
])('uses the second device that answers if the first one %s', async (_, first) => {
  const devices = [await startRouter(first), await startRouter()];
  const { options } = answerSearches(devices.map(({ router }) => router));
  const forwarder = upnp();
  expect(await forwarder.forward(4747, options)).toBe('192.0.2.7');
  await forwarder.remove(4747, options);
  const hasRemoved = devices.map(({ requests }) => requests.join().includes('<u:DeletePortMapping'));
  expect(hasRemoved).toEqual([first.externalAddress !== undefined, true]);
});

it('uses the second device that answers if the first one does not send its description', async () => {
  const devices = [await startRouter({ hang: () => expire() }), await startRouter()];
  const { options, expire } = answerSearches(devices.map(({ router }) => router));
  expect(await upnp().forward(4747, options)).toBe('192.0.2.7');
});

it('removes the port once from each router that has forwarded it, also before a renewal', async () => {
  const devices = [await startRouter(), await startRouter()];
  const locations = devices.map(({ router }) => router);
  const { options } = answerSearches(locations);
  const forwarder = upnp();
  for (let renewal = 0; renewal < 3; renewal++) {
    await forwarder.forward(4747, options);
    locations.reverse();
  }
  await forwarder.remove(4747, options);
  const removals = devices.map(({ requests }) => requests.filter(isRemoval).length);
  expect(removals).toEqual([1, 1]);
});

it('reports a refused removal only after the other routers have removed the port', async () => {
  const devices = [
    await startRouter({ externalAddress: '0.0.0.0', refuse: (body) => (isRemoval(body) ? 606 : undefined) }),
    await startRouter({ delay: (body) => (isRemoval(body) ? slowAnswer.promise : undefined) }),
  ];
  const slowAnswer = Promise.withResolvers<void>();
  const { options } = answerSearches(devices.map(({ router }) => router));
  const forwarder = upnp();
  await forwarder.forward(4747, options);
  const onError = vi.fn();
  const removal = forwarder.remove(4747, options).catch(onError);
  await vi.waitUntil(() => devices.every(({ requests }) => requests.some(isRemoval)), { interval: 5 });
  // The refusal arrives before the answers to these later requests.
  await upnp({ router: (await startRouter()).router }).forward(4747, OPTIONS);
  expect(onError).not.toHaveBeenCalled();
  slowAnswer.resolve();
  await removal;
  expect(`${onError.mock.lastCall}`).toContain('error 606');
});

it('asks up to eight devices once each, and reports their problems', async () => {
  const { router, requests } = await startRouter({ refuse: () => 606 });
  const locations = Array.from({ length: 100 }, (_, index) => `${router}?${index >> 1}`);
  const { options, expire, send } = answerSearches(locations);
  const forwarding = upnp().forward(4747, options);
  await vi.waitUntil(() => requests.length >= 8, { interval: 5 });
  expire();
  await expect(forwarding).rejects.toThrow(/^the router has refused, with error 606: no$/);
  expect([send.mock.calls.length, requests.length]).toEqual([2, 8]);
});

it('ignores answers that lead to another host, or whose URL is too long', async () => {
  const { router } = await startRouter();
  const { options, expire, send } = answerSearches([
    router.replace('127.0.0.1', 'localhost'),
    `${router}?${'x'.repeat(512)}`,
  ]);
  const forwarding = upnp().forward(4747, options);
  await vi.waitUntil(() => send.mock.calls.length > 0, { interval: 5 });
  expire();
  await expect(forwarding).rejects.toThrow('no router has answered');
});

it('reports a router that refuses connections', async () => {
  // No process can listen on port 0.
  await expect(upnp({ router: 'http://127.0.0.1:0/' }).forward(4747, OPTIONS)).rejects.toThrow(
    /^no answer from 127.0.0.1:0: ./,
  );
});

it('rejects options that do not exist, and addresses that are not HTTP', () => {
  expect(() => upnp({ routr: 'x' } as never)).toThrow('Did you mean router?');
  for (const router of ['192.168.1.1', 5, new URL('http://192.168.1.1')])
    expect(() => upnp({ router } as never)).toThrow('router must be an address such as');
});
