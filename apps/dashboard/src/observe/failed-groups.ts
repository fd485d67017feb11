import { type GroupId, type PeerId, setNewest } from 'mosaik/primitives';
import type { Problem } from './problems.ts';
import type { GroupRow, Snapshot } from './snapshot.ts';

/** Time for which a failed group without a log on disk is shown. Its state cannot return, and its key may never be used again. */
const IN_MEMORY_MS = 10 * 60_000;
const GROUPS_MAX = 1_000;

interface FailedGroup {
  readonly row: GroupRow;
  readonly problem: Problem;
  readonly untilMs: number;
}

/** Remembers the groups whose last member has failed. No node reports them any more, so they would disappear like groups that were closed. */
export class FailedGroups {
  readonly #failed = new Map<GroupId, FailedGroup>();
  #previous: ReadonlyMap<GroupId, GroupRow> = new Map();

  /** Returns the next snapshot with the failed groups, and a problem for each. */
  addTo(snapshot: Snapshot): Snapshot {
    const { atMs, groups, problems, failures } = snapshot;
    const running = new Set(groups.map(({ id }) => id));
    const failedPeers = new Set(failures.map(({ id }) => id));
    for (const row of this.#previous.values()) {
      const member = row.members.find(({ peer }) => failedPeers.has(peer));
      if (member !== undefined && !running.has(row.id))
        setNewest(this.#failed, row.id, failedGroup(row, member.peer, atMs), GROUPS_MAX);
    }
    this.#previous = new Map(groups.map((row) => [row.id, this.#withDurability(row)]));
    for (const [id, { untilMs }] of this.#failed)
      if (running.has(id) || untilMs < atMs) this.#failed.delete(id);
    const failed = [...this.#failed.values()];
    return {
      ...snapshot,
      groups: [...groups, ...failed.map(({ row }) => row)],
      problems: [...failed.map(({ problem }) => problem), ...problems],
    };
  }

  /** A member stops answering before it counts as failed, and its durability is then unknown. */
  #withDurability(row: GroupRow): GroupRow {
    const durability = this.#previous.get(row.id)?.durability ?? [];
    return row.durability.length > 0 ? row : { ...row, durability };
  }
}

function failedGroup({ id, name, kind, durability }: GroupRow, peer: PeerId, atMs: number): FailedGroup {
  const isInMemory = durability.length > 0 && durability.every((each) => each === 'memory');
  return {
    row: { id, name, kind, durability, members: [] },
    problem: {
      id: `group ${id}`,
      severity: 'error',
      kind: 'group',
      subject: id,
      peer,
      reason: 'its last member has failed or cannot be reached',
      remedy: isInMemory
        ? 'Check the machines of its members. If their processes have ended, its state is lost.'
        : 'Check the machines of its members, and start them again with their files.',
    },
    untilMs: isInMemory ? atMs + IN_MEMORY_MS : Number.POSITIVE_INFINITY,
  };
}
