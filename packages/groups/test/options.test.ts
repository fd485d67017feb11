import { expect, it } from 'vitest';
import { bulkProtocol } from '../src/bonds/protocol.ts';
import { consensusSettings } from '../src/options.ts';

it('refuses a maxCommandBytes whose commands could not be sent to other members', () => {
  const maxCommandBytes = bulkProtocol.maxFrameBytes;
  expect(() => consensusSettings({ maxCommandBytes })).toThrow('must be an integer from 1 to 15728640');
});
