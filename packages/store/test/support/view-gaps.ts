import type { ReplayGap, View } from '../../src/index.ts';

/** Returns a list to which the gaps that a view reports are added. */
export function gapsOf(view: View<unknown>): ReplayGap[] {
  const gaps: ReplayGap[] = [];
  const events = view.events.subscribe();
  void (async () => {
    for await (const event of events) if (event.type === 'missing') gaps.push(event.gap);
  })();
  return gaps;
}
