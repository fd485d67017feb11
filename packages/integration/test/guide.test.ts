import { describe, expect, it } from 'vitest';
import { programs, sessions } from './support/guide.ts';
import { playSession } from './support/guide-session.ts';
import { runExample } from './support/readme.ts';

const DEADLINE_MS = 60_000;
const SESSION_MS = 300_000;

describe('the code of a guide', () => {
  it('exists', () => {
    expect(programs().map((guide) => guide.package)).toEqual(
      expect.arrayContaining([
        'concepts',
        'functions',
        'groups',
        'operations',
        'shared-state',
        'store',
        'streams',
        'tickets',
      ]),
    );
  });

  it.each(programs())(
    'on $package runs from top to bottom, and prints the documented output',
    async (guide) => {
      const { code, stdout, stderr } = await runExample(guide, DEADLINE_MS);
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
      expect(stdout).toBe(guide.prints);
    },
    DEADLINE_MS,
  );
});

describe('the commands of a guide', () => {
  it('exist', () => {
    expect(sessions().map(({ name }) => name)).toEqual([
      'deployment',
      'getting-started',
      'kubernetes',
      'operations',
    ]);
  });

  it.each(sessions())(
    'in $name work, and print the documented output',
    { tags: 'slow', timeout: SESSION_MS },
    playSession,
  );
});
