import { shortId, TurnBudget, toError } from '@mosaik/primitives';
import type { Network } from '../network.ts';
import { isHealthy } from '../why.ts';

/** Problems of a group with which this member still answers and accepts commands. */
const WORKING: ReadonlySet<string> = new Set(['ok', 'reverted', 'migration']);

const CLOSING = 'the node is closing';

/**
 * Returns why a node is not ready for work. Empty if it is: it has found its network, its groups have a quorum, a leader, and all committed
 * entries, and no open view has failed. Pauses between groups, because thousands take over 50 ms.
 */
export async function problemsOf(node: Network): Promise<readonly string[]> {
  if (node.closed.aborted) return [CLOSING];
  const { code, text } = node.why();
  const problems = code === 'clock' || isHealthy(node.transport, node.discovery) ? [] : [text];
  const budget = new TurnBudget(node.runtime);
  await budget.forEach([...node.groups.joined], ([id, group]) => {
    // The program may have closed the group during a pause.
    if (node.groups.joined.get(id) !== group) return;
    const reason = group.why();
    const name = node.discovery.me.names[id] ?? shortId(id);
    if (!WORKING.has(reason.code)) problems.push(`group ${name}: ${reason.text}`);
    // The report of a reversion hides other problems.
    else if (reason.code === 'reverted' && !group.when().online().isMet)
      problems.push(`group ${name}: it has no leader`);
    else if (!group.when().caughtUp().isMet) problems.push(`group ${name}: still catching up`);
  });
  // Strangers can read this answer, and the error of `apply` may quote data.
  for (const { name } of node.store.failedViews) problems.push(`view ${name}: it has failed`);
  return node.closed.aborted ? [CLOSING] : problems;
}

/** Returns why the option `readyIf` does not hold. It never throws, because a request would then end the process. */
export function problemsOfProgram(readyIf: (() => boolean) | undefined): readonly string[] {
  try {
    return readyIf?.() === false ? ['the program is not ready (readyIf)'] : [];
  } catch (thrown) {
    return [`readyIf has failed: ${toError(thrown).message}`];
  }
}
