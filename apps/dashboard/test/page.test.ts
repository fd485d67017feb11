import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type DashboardServer, serveDashboard } from '../src/index.ts';
import { EMPTY } from '../src/observe/patch.ts';
import { isolationOf } from '../src/observe/problems.ts';
import { ExampleSource } from './support/example.ts';

const CHROMIUM = '/usr/bin/chromium';
/** Screenshots for the documentation. They are replaced only if this variable is set, as they differ in each run. */
const IMAGES =
  process.env['MOSAIK_SCREENSHOTS'] && fileURLToPath(new URL('../../../docs/guide/images/', import.meta.url));

const source = new ExampleSource(17, { mayChange: true });
let browser: Browser;
let server: DashboardServer;

/** Opens a page of the dashboard. The test fails if the page reports an error, such as a violation of its security policy. */
async function open(hash: string, options: Parameters<Browser['newPage']>[0] = {}): Promise<Page> {
  const page = await browser.newPage({
    viewport: { width: 1280, height: 800 },
    reducedMotion: 'reduce',
    ...options,
  });
  page.setDefaultTimeout(60_000);
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  page.on('close', () => expect(errors).toEqual([]));
  await page.goto(`${server.url}#/${hash}`);
  await page.getByRole('navigation').waitFor();
  return page;
}

async function save(page: Page, name: string): Promise<void> {
  if (IMAGES) await page.screenshot({ path: `${IMAGES}${name}.png` });
}

// Chromium is not a package of this repository. Debian's works.
const test = it.skipIf(!existsSync(CHROMIUM));

beforeAll(async () => {
  if (!existsSync(CHROMIUM)) return;
  server = await serveDashboard(source);
  browser = await chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox'] });
}, 120_000);

afterAll(async () => {
  await browser?.close();
  await server?.[Symbol.asyncDispose]();
});

test('the graph can be used with the keyboard, and lists problems with their solutions', async () => {
  const page = await open('', { colorScheme: 'dark' });
  await save(page, 'dashboard');
  await page.getByText('Check the tags, roles and tickets of the consumer.').waitFor();
  const counts = { peers: 17, streams: 4, groups: 1, collections: 2, queues: 1, functions: 2 };
  for (const [name, count] of Object.entries(counts))
    await page.getByRole('link', { name: `${name} ${count}` }).waitFor();
  const graph = page.getByRole('application', {
    name: '17 peers, 4 streams, 1 group, 2 collections, 1 queue, 2 functions',
  });
  await graph.press('ArrowRight');
  // Screen readers read a status when it changes.
  await page
    .getByRole('status')
    .filter({ hasText: /^analytics [0-9a-f]{6}$/ })
    .waitFor();
  await graph.press('Enter');
  await page.getByRole('heading', { name: /^analytics/ }).waitFor();
  await page.close();
}, 120_000);

test('a failed job can be retried', async () => {
  const page = await open('queues');
  await page.getByRole('link', { name: 'emails' }).press('Enter');
  await save(page, 'dashboard-queue');
  // Text of peers is never interpreted as markup.
  await page.getByText('550 mailbox <ann@example.org> unavailable').first().waitFor();
  await page
    .getByRole('row', { name: /receipt-8141/ })
    .getByRole('button', { name: 'Retry' })
    .press('Enter');
  await expect.poll(() => source.retried).toEqual(['receipt-8141']);
  await page.close();
}, 120_000);

test('the page of a collection shows the latency of its commits', async () => {
  const page = await open('collections');
  await page.getByRole('link', { name: 'accounts' }).press('Enter');
  await page
    .getByRole('figure')
    .filter({ hasText: /Commit latency.*median [\d.]+ ms.*99 % [\d.]+ ms/ })
    .waitFor();
  await save(page, 'dashboard-collection');
  await page.close();
}, 120_000);

test('all pages show the time that is selected on the timeline', async () => {
  const page = await open('peers', { viewport: { width: 390, height: 844 } });
  const peers = page.getByRole('link', { name: /^peers/i });
  expect(await peers.textContent()).toContain('17');
  // A peer is missing after the first minute of the example.
  await page.getByRole('slider', { name: 'Time shown' }).press('Home');
  await page.getByRole('button', { name: 'Go live' }).waitFor();
  await save(page, 'dashboard-phone');
  await page.close();
}, 120_000);

test('an empty network is reported as a problem if the connection to its nodes was lost', async () => {
  const page = await open('');
  source.tick({ ...EMPTY, atMs: Date.now(), problems: [isolationOf(source.info.self)] });
  await page.getByText('The connection to all nodes was lost.').waitFor();
  await page.getByRole('status').filter({ hasText: '1 problem' }).waitFor();
  await page.close();
}, 120_000);

test('the page shows that it is disconnected while its server is silent', {
  tags: 'slow',
  timeout: 120_000,
}, async () => {
  const page = await open('');
  await page.route('**/snapshots', () => {});
  await page.reload();
  await page.getByText(/The dashboard does not answer/).waitFor();
  await page.unroute('**/snapshots');
  await page.getByText(/The dashboard does not answer/).waitFor({ state: 'hidden' });
  await page.close();
});
