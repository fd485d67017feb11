import type { CommandOperation } from '../../state/command.ts';

/**
 * Whether a command only renews the lease of a lock or a worker. It depends on no earlier write, and must not wait behind a bulk import of its node,
 * which can take longer than the lease.
 */
export function isRenewal(command: { readonly do: readonly CommandOperation[] }): boolean {
  const [operation] = command.do;
  return (
    command.do.length === 1 &&
    (operation?.type === 'renew' || (operation?.type === 'joinWorker' && !operation.isNew))
  );
}
