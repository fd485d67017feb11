import { formatInvite } from 'mosaik';
import { expect, it } from 'vitest';
import { Terminal } from './support/terminal.ts';

it.each(['rotate-secret', 'authority init'])(
  '%s does not print an invite that is given instead of its file',
  async (command) => {
    using terminal = new Terminal();
    const invite = formatInvite({ name: 'shop', secrets: [new Uint8Array(32).fill(7)], addresses: [] });
    const { stderr } = await terminal.run([...command.split(' '), invite]);
    expect(stderr).toContain('a secret was given instead of the path');
    expect(stderr).not.toContain(invite);
  },
);
