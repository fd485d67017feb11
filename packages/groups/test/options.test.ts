import { expect, it } from 'vitest';
import { bulkProtocol } from '../src/bonds/protocol.ts';
import { consensusSettings } from '../src/options.ts';

it('refuses a maxCommandBytes whose commands could not be sent to other members', () => {
  const maxCommandBytes = bulkProtocol.maxFrameBytes;
  expect(() => consensusSettings({ maxCommandBytes })).toThrow('must be an integer from 1 to 15728640');
});

it.each(['mayVote', 'mayRest', 'guardDeterminism'])('refuses a number or a string as %s', (name) => {
  for (const value of [1, 'false'])
    expect(() => consensusSettings({ [name]: value })).toThrow(`${name} must be true or false`);
});
