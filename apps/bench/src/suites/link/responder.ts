/** The responding process. It handles mosaik links (`ours`) or plain libp2p streams (`bare`), and reports its address. */
import { reportReady } from '../../child.ts';
import { watchPauses } from '../../pauses.ts';
import { serveBare, startBare } from './bare.ts';
import { serveOurs, startOurs } from './ours.ts';

async function start(kind: string | undefined): Promise<string> {
  if (kind === 'ours') {
    const transport = await startOurs('bench responder');
    watchPauses();
    serveOurs(transport);
    return transport.local.addresses.value[0] ?? '';
  }
  const node = await startBare();
  await serveBare(node);
  return node.getMultiaddrs()[0]?.toString() ?? '';
}

reportReady(await start(process.argv[2]));
