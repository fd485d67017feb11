/** Serves metrics and prints their address. On SIGUSR2, it closes only the node. */
import { Network } from 'mosaik';
import { servePrometheus } from 'mosaik/prometheus';

const node = await Network.create('scraped', { listen: ['127.0.0.1:0'] });
const server = await servePrometheus(node, { listen: '127.0.0.1:0' });
process.once('SIGUSR2', () => void node.close());
console.log(server.url);
