import { describe, expect, it } from 'vitest';
import { InvalidArgumentError, toError } from '../src/errors.ts';

describe('the message of an InvalidArgumentError', () => {
  it.each([
    ['a number', 4, 'n must be odd, got 4'],
    ['an object', { offset: -1 }, 'n must be odd, got {"offset":-1}'],
    ['undefined', undefined, 'n must be odd, got undefined'],
    ['an object that JSON has no text for', { big: 1n }, 'n must be odd, got [object Object]'],
    ['the size of bytes, which may be a key', new Uint8Array(32), 'n must be odd, got 32 bytes'],
    [
      'options without their secrets',
      {
        name: 'shop',
        secretKey: 'hidden',
        transport: { secrets: ['hidden'] },
        data: [Buffer.from('hidden')],
      },
      'n must be odd, got {"name":"shop","secretKey":"a string","transport":{"secrets":"a list"},"data":["6 bytes"]}',
    ],
    ['the beginning of a hexadecimal key', 'ab'.repeat(32), 'n must be odd, got abababab…'],
    ['the beginning of a key in base64', [`${'A+/'.repeat(14)}A=`], 'n must be odd, got ["A+/A+/A+…"]'],
    ['a long string', 'x'.repeat(300), `n must be odd, got ${'x'.repeat(200)}…`],
  ])('names the argument, the requirement and %s', (_, got, message) => {
    expect(new InvalidArgumentError('n', 'must be odd', got).message).toBe(message);
  });

  it('ends with the remedy', () => {
    const error = new InvalidArgumentError('n', 'must be odd', 4, { remedy: 'Add one' });
    expect(error.message).toBe('n must be odd, got 4. Add one');
  });
});

it('toError wraps an error whose message is not a string', () => {
  for (const message of [['bad'], Object.create(null)]) {
    const thrown = Object.assign(new Error('replaced'), { message });
    expect(toError(thrown)).toMatchObject({ message: expect.any(String), cause: thrown });
  }
});
