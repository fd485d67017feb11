import { configurationOf } from './output.ts';
import type { ConfigurationInForce, FollowerStatus, Role, Status } from './raft.ts';
import { isEstablished, type State } from './state.ts';
import type { LogIndex, MemberId, Term } from './types.ts';

/**
 * A live view of the state. Each property is computed when it is read. An object literal with these getters would take 2 KiB for each member,
 * and V8 could not inline them.
 */
export class LiveStatus implements Status {
  readonly id: MemberId;
  readonly #s: State;

  constructor(s: State) {
    this.id = s.id;
    this.#s = s;
  }

  get term(): Term {
    return this.#s.term;
  }

  get role(): Role {
    return this.#s.role;
  }

  get leader(): MemberId | undefined {
    return this.#s.leader;
  }

  get vote(): MemberId | undefined {
    return this.#s.vote;
  }

  get commit(): LogIndex {
    return this.#s.commit;
  }

  get applied(): LogIndex {
    return this.#s.applied;
  }

  get unappliedBytes(): number {
    return this.#s.log.unappliedBytes;
  }

  get lastIndex(): LogIndex {
    return this.#s.log.last.index;
  }

  get lastTerm(): Term {
    return this.#s.log.last.term;
  }

  get durable(): LogIndex {
    return this.#s.writes.durable;
  }

  get firstIndex(): LogIndex {
    return (this.#s.log.base.index + 1) as LogIndex;
  }

  get configuration(): ConfigurationInForce {
    return configurationOf(this.#s);
  }

  get isEstablished(): boolean {
    return isEstablished(this.#s);
  }

  get transferee(): MemberId | undefined {
    return this.#s.lead?.transfer?.to;
  }

  get followers(): readonly FollowerStatus[] {
    return followersOf(this.#s);
  }
}

function followersOf(s: State): FollowerStatus[] {
  const { followers = [] } = s.lead ?? {};
  return followers.map(({ id, state, match, reportedCommit, silentTicks }) => ({
    id,
    state,
    match,
    reportedCommit,
    silentTicks,
  }));
}
