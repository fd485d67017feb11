import { expect, it } from 'vitest';
import type { MemberContext } from '../../src/member/context.ts';
import { Acknowledgements } from '../../src/member/integrity/acknowledgements.ts';

it('a deposed leader whose output is pending does not report the new term, which may never reach its disk', () => {
  const configuration = { configuration: { voters: ['self', 'other'] } };
  const status = { term: 1, durable: 8, followers: [], configuration };
  const incarnation = { member: 'self', isLeader: true, works: { replica: { status } } };
  const sent: unknown[] = [];
  const member = { incarnation, isLeader: true, send: (_: unknown, message: unknown) => sent.push(message) };
  const acknowledgements = new Acknowledgements(member as unknown as MemberContext);
  acknowledgements.report();
  status.term = 2;
  incarnation.isLeader = false;
  acknowledgements.report();
  expect(sent).toEqual([{ kind: 'acknowledged', member: 'self', term: 1, index: 8 }]);
  expect(acknowledgements.known).toEqual([{ member: 'self', term: 1, index: 8 }]);
});
