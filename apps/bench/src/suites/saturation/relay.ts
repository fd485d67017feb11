/** A node that only relays between the server and the client: `relay.ts ADDRESS PROXY`. */
import { reportReady } from '../../child.ts';
import { createNode } from './node.ts';

const [address = '', proxy] = process.argv.slice(2);
await createNode('relay', address, proxy);
reportReady('');
