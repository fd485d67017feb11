import { describe, expect, expectTypeOf, it } from 'vitest';
import { z } from 'zod';
import { type Caller, type FunctionError, type Functions, fn } from '../src/index.ts';

describe('a definition', () => {
  it('has an id that depends only on the name, and differs from that of a stream', () => {
    expect(fn('square').id).toBe(fn('square', { idempotent: true }).id);
    expect(fn('square').id).not.toBe(fn('cube').id);
    expect(() => fn('')).toThrow('name must be a string that is not empty');
    expect(() => fn('square', { stream: true as never })).toThrow('stream must be one of none, request');
  });

  it('types callers and handlers', () => {
    const Divide = fn('divide', {
      request: z.object({ by: z.number().default(1) }),
      response: z.number(),
      errors: { byZero: z.object({ value: z.number() }) },
    });
    const Ping = fn('ping');
    const Watch = fn('watch', { response: z.string(), stream: 'response' });
    const Upload = fn('upload', { request: z.string(), response: z.number(), stream: 'request' });
    const typed = (functions: Functions): void => {
      expectTypeOf(functions.caller(Divide)).toEqualTypeOf<Caller<{ by?: number | undefined }, number>>();
      expectTypeOf(functions.caller(Ping)()).toEqualTypeOf<Promise<void>>();
      expectTypeOf(functions.caller(Watch)()).toEqualTypeOf<AsyncGenerator<string, void, void>>();
      expectTypeOf(functions.caller(Upload)(['x'])).toEqualTypeOf<Promise<number>>();
      expectTypeOf(functions.caller(fn<string, Date>('dates'))('x')).toEqualTypeOf<Promise<Date>>();
      functions.handler(Divide, ({ by }) => {
        expectTypeOf(by).toEqualTypeOf<number>();
        return 1 / by;
      });
      functions.handler(Upload, async (lines) => {
        expectTypeOf(lines).toEqualTypeOf<AsyncIterable<string>>();
        return 1;
      });
      // @ts-expect-error a handler must return the response
      functions.handler(Divide, () => 'x');
      // @ts-expect-error the reason is not declared
      Divide.error('other', {});
    };
    expect(typed).toBeTypeOf('function');
    const thrown: unknown = Divide.error('byZero', { value: 1 });
    if (Divide.isError(thrown, 'byZero'))
      expectTypeOf(thrown).toEqualTypeOf<FunctionError<'byZero', { value: number }>>();
    expect(Divide.isError(thrown)).toBe(true);
    expect(Ping.isError(thrown)).toBe(false);
  });
});

it('a handler must not return more than the response type of its function', () => {
  const handle = (functions: Functions): void => {
    functions.handler(fn<number, 'a' | 'b'>('letter'), async (count) => (count > 0 ? 'a' : 'b'));
    functions.handler(fn<number, { ok: true }>('check'), async () => ({ ok: true }));
    // @ts-expect-error: 'z' is not a response.
    functions.handler(fn<number, 'a' | 'b'>('letter'), () => 'z');
    // @ts-expect-error: the map may lack the key.
    functions.handler(fn<number, number>('lookup'), (key) => new Map<number, number>().get(key));
  };
  expectTypeOf(handle).toBeFunction();
});
