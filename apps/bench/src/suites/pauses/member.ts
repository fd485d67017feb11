/** A node that runs one load: `member.ts LOAD FILE BOOTSTRAP`. */
import { setTimeout } from 'node:timers/promises';
import { Network } from 'mosaik';
import { reportReady } from '../../child.ts';
import { takePauses, watchPauses } from '../../pauses.ts';
import type { Load } from './load.ts';
import { loads } from './loads.ts';

/** Separates the work from its preparation, and includes the turns that follow it. */
const TIMER_MS = 20;

const [name = '', file = '', bootstrap = ''] = process.argv.slice(2);
const load = loads[name] as Load;
const node = await Network.create('bench', {
  listen: ['127.0.0.1:0'],
  // Loads the code of groups now, because that pause does not grow with the load.
  groups: {},
  ...(bootstrap === '' ? { secretKey: 'first' } : { bootstrap: [bootstrap] }),
});

reportReady(node.local.addresses.value[0] ?? '', {
  write: async () => void (await load.write?.(node, file)),
  /** Returns the longest pause during the work, in ms. */
  async measure() {
    const work = await load.prepare(node, file);
    await setTimeout(TIMER_MS);
    watchPauses();
    await work();
    await setTimeout(TIMER_MS);
    return takePauses().pauseMs;
  },
});
