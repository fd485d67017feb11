import { type Collateral, getQuote, readCollateral, verifyQuote } from '@mosaik/tickets/tdx';
import { systemRuntime, toError } from 'mosaik/primitives';
import type { Context } from '../context.ts';
import { ExitCode } from '../exit-code.ts';
import { usage } from '../failure.ts';
import { readInput } from '../input-file.ts';
import { table } from '../output/table.ts';

export interface AttestOptions {
  /** JSON file with collateral. */
  readonly collateral?: string;
  /** Time for which to check the quote, in ms since the Unix epoch. */
  readonly at?: number;
}

/** Prints the measurements that this guest can prove to other nodes. */
export async function showGuest(context: Context, options: AttestOptions): Promise<void> {
  await report(context, await getQuote(new Uint8Array(64)), options);
}

/** Checks a quote in a file. Fails unless its platform is up to date. */
export async function verifyFile(
  context: Context,
  { file, ...options }: AttestOptions & { readonly file: string },
): Promise<ExitCode> {
  const status = await report(context, await readInput(context, file), options);
  if (status === 'UpToDate') return ExitCode.Ok;
  return status === 'Unknown' ? ExitCode.Incomplete : ExitCode.Failed;
}

async function report(
  { console, io }: Context,
  quote: Uint8Array,
  { collateral: file, at = systemRuntime.wallNow() }: AttestOptions,
): Promise<string> {
  const collateral = file === undefined ? undefined : await collateralIn({ io }, file);
  const { measurements, status, advisories, validUntilMs } = verifyQuote(quote, { now: at, collateral });
  const validUntil = new Date(validUntilMs).toISOString();
  const rows = Object.entries({ ...measurements, status: [status, ...advisories].join(' '), validUntil });
  await console.show({ measurements, status, advisories, validUntil }, () => table(['field', 'value'], rows));
  if (status === 'Unknown')
    console.warn(
      'without --collateral, it is unknown whether the CPU is revoked and its firmware up to date',
    );
  else if (status !== 'UpToDate')
    console.warn(`the quote is genuine, but the state of its platform is ${status}`);
  return status;
}

async function collateralIn(context: Pick<Context, 'io'>, path: string): Promise<Collateral> {
  const text = String(await readInput(context, path));
  try {
    return readCollateral(JSON.parse(text));
  } catch (thrown) {
    throw usage(`${path} contains no collateral: ${toError(thrown).message}`);
  }
}
