/** Describes handlers that all refuse this node. `reason` is that of one of them. */
export function describeRefusal(count: number, reason: string): string {
  return count === 1
    ? `the only known handler does not accept this node: ${reason}`
    : `none of the ${count} known handlers accepts this node: ${reason}`;
}

/** Describes why a call waits. */
export function describeHandlers(known: number): string {
  if (known === 0) return 'No handler is known';
  return known === 1
    ? 'The only known handler had no capacity or could not be reached'
    : `None of the ${known} known handlers had capacity and could be reached`;
}
