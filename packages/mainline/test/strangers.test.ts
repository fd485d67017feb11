import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { on, once } from 'node:events';
import { systemRuntime, type UniqueId } from '@mosaik/primitives';
import { expect, it } from 'vitest';
import { mainline } from '../src/index.ts';
import { isValidMessage } from '../src/messages.ts';

const HASH = `20:${'a'.repeat(20)}`;

function query(name: string, fields = '', transaction = 'aa'): string {
  return `d1:ad2:id${HASH}${fields}e1:q${name.length}:${name}1:t2:${transaction}1:y1:qe`;
}

/** Messages that contain other types than BEP 5 requires. */
const MALFORMED = [
  query('find_node', '6:targeti5e'),
  query('find_node', '6:target1:a'),
  query('get_peers', '9:info_hashi5e'),
  query('get', '6:targetli5ee'),
  query('announce_peer', `9:info_hash${HASH}4:porti5e5:tokeni5e`),
  'd1:q4:ping1:y1:qe',
  'i5e',
  'd',
  // With a negative length, the decoder of the library reads the same bytes for ever.
  'l-3:',
  'd0:-5:',
  query('ping', '1:xl-3:e'),
];

it('continues after malformed messages of any host', async () => {
  const attacker = createSocket('udp4').bind(0, '127.0.0.1');
  await once(attacker, 'listening');
  const ending = new AbortController();
  const options = { runtime: systemRuntime, signal: ending.signal };
  const finder = mainline({ bootstrap: [`127.0.0.1:${attacker.address().port}`] });
  const search = Array.fromAsync(finder.find('a1'.repeat(32) as UniqueId, options));
  // The finder sends its queries to the attacker, because it is the entry point.
  const [request, { port }] = await once(attacker, 'message');
  const send = (message: string): void => attacker.send(Buffer.from(message, 'latin1'), port, '127.0.0.1');
  for (const message of MALFORMED) send(message);
  send(query('ping', '', 'bb'));
  const isAnswer = (message: Buffer): boolean => message.includes('1:t2:bb1:y1:r');
  for await (const [message] of on(attacker, 'message')) if (isAnswer(message)) break;
  // Its answers stay small although it knows many nodes.
  for (let node = 0; node < 100; node++)
    send(query('ping').replace(HASH, `20:${randomBytes(20).toString('latin1').replaceAll('$', '!')}`));
  send(query('find_node', `6:target${HASH}`, 'cc'));
  for await (const [message] of on(attacker, 'message')) {
    expect(message.length).toBeLessThan(500);
    if (message.includes('1:t2:cc1:y1:r')) break;
  }
  const transaction = /1:t2:(..)/s.exec(request.toString('latin1'))?.[1];
  send(`d1:rd2:idi5e5:nodesi5e6:valuesi5ee1:t2:${transaction}1:y1:re`);
  ending.abort();
  expect(await search).toEqual([]);
  attacker.close();
});

const answer = (fields: string): string => `d1:rd2:id${HASH}${fields}e1:t2:aa1:y1:re`;
const isValid = (message: string): boolean => isValidMessage(Buffer.from(message, 'latin1'));

it.each([
  ['a token that replaces its prototype', answer('5:tokend9:__proto__1:xe')],
  ['a field that replaces the prototype of the answer', answer('9:__proto__d5:tokeni5ee')],
  [
    'a topic of 1,000 bytes',
    query('announce_peer', `9:info_hash1000:${'a'.repeat(1_000)}4:porti5e5:token1:a`),
  ],
  ['an error that cannot be converted to text', 'd1:eld8:toStringi1eee1:t2:aa1:y1:ee'],
  ['an error with an answer', 'd1:eli201ee1:rd5:tokeni5ee1:t2:aa1:y1:ee'],
  ['a value to store', query('put', '5:token1:a1:vl1:ae')],
  ['a datagram of 60 KB', answer(`5:nodes60000:${'a'.repeat(60_000)}`)],
  ['a string that is longer than the message', answer('5:nodes999:')],
  ['deeply nested lists', answer(`1:x${'l'.repeat(500)}${'e'.repeat(500)}`)],
])('drops %s', (_, message) => {
  expect(isValid(message)).toBe(false);
});

it.each([
  ['an answer with peers and unknown fields', answer('1:pi6881e5:token2:\xff\x006:valuesl6:abcdefe')],
  ['an announcement', query('announce_peer', `12:implied_porti1e9:info_hash${HASH}4:porti5e5:token1:a`)],
  ['an error', 'd1:eli201e5:Errore1:t2:aa1:y1:ee'],
])('accepts %s', (_, message) => {
  expect(isValid(message)).toBe(true);
});
