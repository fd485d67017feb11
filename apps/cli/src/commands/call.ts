import { CallError, FunctionError, fn, type Network, type PeerInfo, TimeoutError } from 'mosaik';
import { withTimeout } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { Failure, interruptedCode, usage } from '../failure.ts';
import type { ProcessIo } from '../io.ts';
import { jsonText, parseJson } from '../json.ts';
import { joinToInspect } from '../node/join.ts';
import { lineRuns } from '../pub/lines.ts';
import { parseLine } from '../pub/parse.ts';
import { DatumPrinter } from '../sub/print.ts';

export interface CallOptions {
  /** Name of the function. */
  readonly name: string;
  /** Request as JSON. Undefined for a function without an argument. */
  readonly request: string | undefined;
  /** Whether each line of standard input is a request. */
  readonly stdin?: boolean;
  /** Only handlers with this tag. */
  readonly withTag?: string;
}

/** Calls a function on one of its handlers, and prints the response or the stream of responses. */
export async function call(context: Context, options: CallOptions): Promise<ExitCode> {
  const { io, settings, console } = context;
  const { name, request, stdin = false } = options;
  if (stdin && request !== undefined) throw usage('--stdin cannot be combined with a request');
  const parsed = request === undefined ? undefined : requestIn(request);
  await using network = await joinToInspect(context);
  const callers = callersOf(network, options);
  const printer = new DatumPrinter(console);
  const responses = responsesOf(callers, stdin ? requestsIn(io) : parsed, io.interrupted);
  // The duration of a stream of requests depends on its source, so only the wait for a handler is limited.
  const start = async () => (stdin ? void (await callers.single.when().available()) : await responses.next());
  try {
    const limit = { what: name, timeoutMs: settings.timeoutMs, signal: io.interrupted };
    let next = (await withTimeout(network.runtime, limit, start)) ?? (await responses.next());
    for (; next.done !== true; next = await responses.next())
      if (next.value !== undefined) await printer.value(next.value);
    await printer.flush();
  } catch (thrown) {
    if (io.interrupted.aborted) return interruptedCode(io);
    if (!(thrown instanceof TimeoutError)) throw explained(thrown, options);
    const text = `"${name}" has not answered within ${settings.timeoutMs / 1000} s: ${callers.single.why().text}`;
    throw new Failure(ExitCode.TimedOut, text, { cause: thrown });
  }
  return ExitCode.Ok;
}

/** Returns callers for both kinds of functions: those with a single response, and those with a stream of them. */
function callersOf({ functions }: Network, { name, stdin, withTag }: CallOptions) {
  const options = withTag === undefined ? {} : { requireIf: (peer: PeerInfo) => peer.hasTag(withTag) };
  const [single, several] = stdin === true ? (['request', 'both'] as const) : (['none', 'response'] as const);
  return {
    single: functions.caller(fn<unknown, unknown>(name, { stream: single as 'none' }), options),
    several: functions.caller(
      fn<unknown, unknown, 'response'>(name, { stream: several as 'response' }),
      options,
    ),
  };
}

/** Calls the function. The command line does not know its definition, so it makes the other call if the handler refuses the first one. */
async function* responsesOf(
  { single, several }: ReturnType<typeof callersOf>,
  request: unknown,
  signal: AbortSignal,
): AsyncGenerator<unknown, void, void> {
  const options = { signal, timeoutMs: Number.POSITIVE_INFINITY };
  let response: unknown;
  try {
    response = await single(request, options);
  } catch (thrown) {
    if (!isMismatch(thrown)) throw thrown;
    return yield* several(request, options);
  }
  yield response;
}

function isMismatch(thrown: unknown): boolean {
  return thrown instanceof CallError && thrown.code === 'ERR_CALL_MISMATCH';
}

/** Adds a remedy to an error of a call, or the data of an error that the function declares. */
function explained(thrown: unknown, { name, stdin }: CallOptions): unknown {
  if (thrown instanceof CallError && thrown.cause instanceof FunctionError)
    return new Failure(ExitCode.Failed, thrown.message, { hint: jsonText(thrown.cause.data), cause: thrown });
  if (!isMismatch(thrown)) return thrown;
  return stdin === true
    ? usage(`"${name}" takes a single request`, 'pass it as an argument, without --stdin')
    : usage(
        `"${name}" takes a stream of requests`,
        `pass them as lines of JSON: mosaik call ${name} --stdin < requests.ndjson`,
      );
}

function requestIn(text: string): unknown {
  try {
    return parseJson(text);
  } catch (cause) {
    throw usage(
      `the request is not JSON: ${(cause as Error).message}`,
      `a string needs quotes: mosaik call greet '"Ann"'`,
    );
  }
}

/** Yields a request for each line of standard input. */
async function* requestsIn({ stdin }: ProcessIo): AsyncGenerator<unknown, void, void> {
  let count = 0;
  for await (const lines of lineRuns(stdin))
    for (const line of lines) {
      count++;
      const parsed = parseLine(line, 'ndjson');
      if (parsed === undefined) continue;
      if ('problem' in parsed) throw usage(`line ${count} is not JSON: ${parsed.problem}`);
      yield parsed.datum;
    }
}
